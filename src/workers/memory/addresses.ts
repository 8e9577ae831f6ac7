/**
 * The types of addresses in shared memory, and of the outcomes of steps. At run time, all of them are plain numbers.
 *
 * The compiler accepts a plain number as an address, such as a word read from memory, but not one kind for another.
 */

type Named<Kind extends string> = number & { readonly kind?: Kind };

/** The address of words under a lock, with queues of waiters (sync/monitor.ts). */
export type MonitorAddress = Named<"monitor">;

/** The address of a channel, which is a kind of monitor (channel/channel.ts). */
export type ChannelAddress = MonitorAddress;

/** The address of one wait of one thread (waiting/shared-waiter.ts). */
export type WaiterAddress = Named<"waiter">;

/** The address of the part of a waiter that joins a queue. A select has one for each case. */
export type EntryAddress = Named<"entry">;

/** The address of a queue of entries (waiting/wait-queue.ts). */
export type QueueAddress = Named<"queue">;

/** The address of a thread's record (thread-records.ts). */
export type RecordAddress = Named<"record">;

/** The address of the count of one thread's permits or read locks (sync/holders.ts). */
export type HolderAddress = Named<"holder">;

/** The address of the bytes of a value that does not fit into its slot (wire/slots.ts). */
export type BlockAddress = Named<"block">;

/** The result of an operation on a monitor: DONE, WAITS, DIED, or a value that its algorithm defines. */
export type Outcome = number;
