import { openWaits } from '../support/waitForStart.ts';

/** Prints the steps of a command with their durations. */
export interface Console {
  /** Prints a line under the current step. */
  note(line: string): void;
  step<T>(title: string, work: () => Promise<T>): Promise<T>;
}

const BEAT_MS = 10_000;
/** Maximum length of a progress line: one or two terminal lines. */
const MAX_CHARACTERS = 200;

export function createConsole(write: (text: string) => void): Console {
  return {
    note: (line) => write(`   ${line}\n`),
    step: async (title, work) => {
      const startedAt = Date.now();
      write(`${title} …\n`);
      const seconds = () => (Date.now() - startedAt) / 1000;
      const beat = setInterval(() => {
        for (const wait of openWaits()) {
          const line = wait.replaceAll(/\s+/g, ' ').slice(0, MAX_CHARACTERS);
          write(`   ${seconds().toFixed(0)} s: waiting for ${line}\n`);
        }
      }, BEAT_MS);
      const result = await work().finally(() => clearInterval(beat));
      write(`   done in ${seconds().toFixed(1)} s\n`);
      return result;
    },
  };
}
