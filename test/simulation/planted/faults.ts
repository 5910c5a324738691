import { readdirSync, readFileSync } from 'node:fs';
import { load } from 'js-yaml';
import type { ScenarioName } from '../scenarios.ts';

/** A small mistake in the operator's source, which an oracle must notice. */
export interface Fault {
  readonly name: string;
  readonly bug: string;
  /** The path from `operator/src/`. */
  readonly file: string;
  /** The text to replace. It occurs exactly once in the file. */
  readonly text: string;
  readonly replacement: string;
  /** The scenario that catches the fault soonest. */
  readonly scenario: ScenarioName;
  /** A seed that is known to catch the fault, and is therefore tried before the others. */
  readonly seed?: number;
  /** If set, only a finding counts whose `oracle: kind` begins with this text. */
  readonly caughtBy?: string;
}

const FOLDER = new URL('faults/', import.meta.url);

/** Each room of the operator has a file of rows. */
export const FAULTS: readonly Fault[] = readdirSync(FOLDER).flatMap(
  (file) => load(readFileSync(new URL(file, FOLDER), 'utf8')) as Fault[],
);

export function faultNamed(name: string): Fault {
  const found = FAULTS.find((fault) => fault.name === name);
  if (found === undefined)
    throw new Error(`${name} is no planted fault: see test/simulation/planted/faults/`);
  return found;
}
