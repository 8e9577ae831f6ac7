/** In published results, a smaller difference is a tie, since identical programs can differ by almost as much. */
export const TIE = 0.03;
