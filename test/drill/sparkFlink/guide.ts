import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import type { GuideShell } from '../guideShell.ts';
import { faultOf, type Notes, type Step, stepsOf } from '../guideSteps.ts';

const PAGE = 'docs/guide/spark-and-flink.md';
const NOTES: Notes = {
  commands: { 'docker build…': { why: 'there is no registry; `flinkImage` stands in' } },
  leftOut: { 'When it does not start': 'its commands need a fault' },
};

/** The headings of the guide whose commands the drill runs. */
export const SECTIONS = { prepare: 'Prepare', spark: 'Run Spark', flink: 'Run Flink' } as const;

export const guideSteps = (): readonly Step[] =>
  stepsOf(PAGE, readFileSync(join(REPOSITORY, PAGE), 'utf8'), NOTES);

/** Types the commands below a heading, and returns their output. Throws at the first that fails. */
export async function followSection(shell: GuideShell, heading: string): Promise<string> {
  let output = '';
  for (const step of guideSteps().filter(({ section }) => section === heading)) {
    const outcome = await shell.run(step.runs);
    const fault = faultOf(step, outcome);
    if (fault !== undefined)
      throw new Error(`${PAGE}:${step.line}: ${fault}\n${step.runs}\n${outcome.output}`);
    output += outcome.output;
  }
  return output;
}
