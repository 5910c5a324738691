import type { Violation } from '../oracles.ts';

/** A violation with its kind. Runs of many seeds group their failures by kind. */
export type Finding = Required<Omit<Violation, 'atMs'>>;
