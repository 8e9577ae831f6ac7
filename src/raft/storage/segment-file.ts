/** The segment at the end of the log, to which frames are appended. */

import { doNothing } from "./commit-queue.ts";
import type { Directory, DiskFile } from "./directory.ts";
import { frameOf, segmentHeader } from "./frame.ts";
import type { LogRecord } from "./record.ts";
import { segmentName } from "./recovery.ts";

export class SegmentFile {
  readonly #file: DiskFile;
  readonly #number: number;
  #bytes = 0;

  private constructor(file: DiskFile, number: number) {
    this.#file = file;
    this.#number = number;
  }

  /** Creates a segment, which gets its name only once its first record is durable. */
  static async create(
    directory: Directory,
    number: number,
    first: LogRecord,
  ): Promise<SegmentFile> {
    const temporary = `segment-${number}.tmp`;
    const segment = new SegmentFile(await directory.create(temporary), number);
    return segment.#prepare(directory, async (file) => {
      await file.append(segmentHeader(number));
      await file.append(frameOf(number, [first]));
      await file.sync();
      await directory.rename(temporary, segmentName(number));
    });
  }

  /**
   * Opens a segment, and syncs it: a killed process may have left its last write, or its name, only
   * in the system's cache.
   */
  static async open(directory: Directory, number: number): Promise<SegmentFile> {
    const segment = new SegmentFile(await directory.open(segmentName(number)), number);
    return segment.#prepare(directory, (file) => file.sync());
  }

  async #prepare(directory: Directory, work: (file: DiskFile) => Promise<void>): Promise<this> {
    try {
      await work(this.#file);
      await directory.sync();
      this.#bytes = await this.#file.size();
      return this;
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  get bytes(): number {
    return this.#bytes;
  }

  /**
   * Appends the records as one frame, and syncs it. If the sync fails, the frame is cut off. It may
   * never reach the disk, so the next start must not read it from the cache and append behind it.
   */
  async append(records: readonly LogRecord[]): Promise<void> {
    const frame = frameOf(this.#number, records);
    await this.#file.append(frame);
    try {
      await this.#file.sync();
    } catch (error) {
      await this.#file.truncate(this.#bytes).catch(doNothing);
      throw error;
    }
    this.#bytes += frame.length;
  }

  close(): Promise<void> {
    return this.#file.close();
  }
}
