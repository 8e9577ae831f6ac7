// Compares `mapParallel` with `map` on seeded random batches. A browser's workers import this module without an import map, so
// it gets the package's functions as arguments.

const ODD_KINDS = ["slow", "async", "large", "reused", "throws", "uncrossable", "refused"];
const reusedResult = { n: 0, when: new Date(0) };

/** The job, which the caller wraps in `parallel`. */
export function perform({ n, kind }) {
  if (kind === "slow") for (const end = performance.now() + 12; performance.now() < end;);
  if (kind === "async") return new Promise((resolve) => setTimeout(resolve, 1, n));
  if (kind === "large") return `${n}`.padEnd(70_000);
  if (kind === "reused") return Object.assign(reusedResult, { n });
  if (kind === "throws") throw new RangeError(`task ${n}`);
  return kind === "uncrossable" ? { callback() {} } : n;
}

/** Yields one object again and again. About one task in 25 begins a run of odd ones. */
function* tasksOf(seed) {
  let state = seed;
  const below = (limit) => (state = (state * 48_271) % 0x7fff_ffff) % limit;
  const task = {};
  for (let n = 0, count = below(400); n < count; n++) {
    task.n = n;
    if (below(25) === 0) task.kind = ODD_KINDS[below(ODD_KINDS.length)];
    else if (below(2) === 0) task.kind = "quick";
    task.callback = task.kind === "refused" ? below : undefined;
    yield task;
  }
}

async function outcomeOf(stream) {
  const results = [];
  try {
    for await (const result of stream) results.push(result);
  } catch (error) {
    results.push(String(error));
  }
  return JSON.stringify(results);
}

/** Throws unless both give the same results and the same error. `job` is the parallel form of `perform`. */
export async function compareMaps(map, mapParallel, job) {
  let compared = 0;
  for (let seed = 1; seed <= 30; seed++) {
    const wanted = await outcomeOf(map(tasksOf(seed), job, { limit: 1 }));
    const got = await outcomeOf(mapParallel(tasksOf(seed), job));
    compared += JSON.parse(got).length;
    if (got !== wanted)
      throw new Error(`seed ${seed}: got ...${got.slice(-300)}, want ...${wanted.slice(-300)}`);
  }
  if (compared < 1000) throw new Error(`both have ended after only ${compared} results in all`);
}
