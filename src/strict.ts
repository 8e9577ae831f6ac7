/**
 * Strict channel types. With `import "goroutine-kit/strict"` in any one file, a whole project checks its channels and
 * queues as Go does: a `Chan<Dog>` is not a `Chan<Animal>`, and a `send` case takes only the channel's element type.
 *
 * TypeScript compares the parameters of methods bivariantly, so `send(value: T)` does not stop a channel from passing as
 * one of a wider type. Those of a function in a property are compared strictly, so each type that accepts values gets
 * such a property here. It is optional, because no object has it at run time.
 *
 * Invariant: this module has no code and no imports. The compiler skips the augmentation of a file that a project does not
 * use, so the types of NATS need not be installed.
 */

interface Accepting<T> {
  /** The type of the values that this accepts. Exists only at compile time. @internal */
  readonly "~accepts"?: (value: T) => void;
}

declare module "./csp/chan-types.ts" {
  interface SendChan<in T> extends Accepting<T> {}
}

declare module "./csp/parallel/shared/chan.ts" {
  interface SharedChan<T> extends Accepting<T> {}
}

declare module "./threading/queue/queue.ts" {
  interface Queue<T> extends Accepting<T> {}
}

declare module "./threading/queue/simple-queue.ts" {
  interface SimpleQueue<T> extends Accepting<T> {}
}

declare module "./threading/os/shared-queue.ts" {
  interface SharedQueue<T> extends Accepting<T> {}
}

declare module "./extras/nats/queue.ts" {
  interface NatsQueue<In, Out = In> extends Accepting<In> {}
}
