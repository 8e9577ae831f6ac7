/** The supported languages. To add one, add its table here. */

import { MetricsError } from "./errors.ts";
import type { Language } from "./language.ts";
import { go } from "./languages/go.ts";
import { python } from "./languages/python.ts";
import { typescript } from "./languages/typescript.ts";

export const LANGUAGES: readonly Language[] = [typescript, go, python];

/** The extensions of supported files. */
export const EXTENSIONS: readonly string[] = LANGUAGES.map((language) => language.extension);

export function isMeasurable(path: string): boolean {
  return EXTENSIONS.some((extension) => path.endsWith(extension));
}

/**
 * The language of a file, by its extension.
 *
 * @throws {MetricsError} if the extension is unknown.
 */
export function languageOf(path: string): Language {
  const language = LANGUAGES.find((candidate) => path.endsWith(candidate.extension));
  if (language !== undefined) return language;
  throw new MetricsError(`${path}: unsupported file type; use ${EXTENSIONS.join(", ")}`);
}
