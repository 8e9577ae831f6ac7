/**
 * The errors of the metrics. Each message names the file and a remedy, and each is thrown before any figure is
 * returned.
 */

/** The sources cannot be measured, for example because a path is wrong or the parser is not installed. */
export class MetricsError extends Error {
  override readonly name: string = "MetricsError";
}

/** The grammar does not accept a source. The message has the line and the column, both from 1. */
export class SourceSyntaxError extends MetricsError {
  override readonly name = "SourceSyntaxError";
}
