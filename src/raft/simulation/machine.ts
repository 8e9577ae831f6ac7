/**
 * The state machine of simulated nodes: registers whose observer sees every command.
 *
 * Invariant: the indexes of applied commands increase, across snapshots too, so no command is applied twice.
 */

import type { StateMachine } from "../node/node.ts";
import { fail } from "./invariants.ts";
import { type RegisterAnswer, Registers } from "./registers.ts";

/** Observes a machine. An error that it throws ends the node. */
export interface MachineObserver {
  /** Called before a command is applied. */
  applying(index: number, command: Uint8Array): void;
  /** Called before a snapshot is restored, with the last index before and after that. */
  restored(from: number, to: number): void;
}

export class Machine implements StateMachine<RegisterAnswer> {
  readonly registers: Registers = new Registers();
  readonly #observer: MachineObserver;
  #index = 0;

  constructor(observer: MachineObserver) {
    this.#observer = observer;
  }

  /** The index of the last command that the registers include. */
  get index(): number {
    return this.#index;
  }

  apply(command: Uint8Array, index: number): RegisterAnswer {
    if (index <= this.#index) fail(`command ${index} is applied after command ${this.#index}`);
    this.#observer.applying(index, command);
    this.#index = index;
    return this.registers.apply(command);
  }

  capture(): () => Uint8Array {
    const index = this.#index;
    const registers = this.registers.capture();
    return () => {
      const state = registers();
      const whole = new Uint8Array(INDEX_BYTES + state.length);
      new DataView(whole.buffer).setFloat64(0, index);
      whole.set(state, INDEX_BYTES);
      return whole;
    };
  }

  restore(state: Uint8Array): void {
    const index = new DataView(state.buffer, state.byteOffset).getFloat64(0);
    this.#observer.restored(this.#index, index);
    this.#index = index;
    this.registers.restore(state.subarray(INDEX_BYTES));
  }
}

const INDEX_BYTES = 8;
