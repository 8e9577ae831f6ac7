/** The command `explore` runs a whole program, with its real `main`, in a simulation. These are the places where that differs. */

export interface SimulatedProcess {
  /** Starts a virtual timeout or, without a delay, an immediate. */
  startTimer(task: () => void, delayMs?: number): void;
  /** Called instead of printing an error that nobody has handled. */
  failed(error: unknown, report?: string): void;
  /** Called instead of printing the report of a deadlock. */
  deadlocked(report: string): void;
}

/** Null in a real process, and in the simulation of a function. */
export let simulatedProcess: SimulatedProcess | null = null;

export function setSimulatedProcess(process: SimulatedProcess | null): void {
  simulatedProcess = process;
}
