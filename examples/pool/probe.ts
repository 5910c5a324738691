/** A worker as its queue reports it. */
export interface Member {
  /** The IP address, by which the pool finds the worker's task. */
  readonly address: string;
  /** The work that runs on the worker, in the unit of the probe. */
  readonly load: number;
  /** True if stopping the worker would lose work. A worker without load may still hold results. */
  readonly isBusy: boolean;
}

/** The state of a queue at one moment. */
export interface Reading {
  /** The work that waits for a worker, in the unit of the probe. */
  readonly waiting: number;
  /** All workers of the queue, including those that the pool did not start. */
  readonly members: readonly Member[];
}

/** Reads one kind of queue. */
export interface Probe {
  /** The unit in which work is measured, such as `tasks`. */
  readonly unit: string;
  /** Rejects if the answer is missing or malformed, so that it never counts as an empty queue. */
  read(queue: URL, signal: AbortSignal): Promise<Reading>;
}
