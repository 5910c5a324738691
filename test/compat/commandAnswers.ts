import { join } from 'node:path';
import { written } from '../../cli/src/print.ts';
import { type Answer, type Answers, jsonFields } from './asking.ts';
import { runCommand } from './runCommand.ts';
import type { ServedCluster } from './servedCluster.ts';

/**
 * Every command with JSON output, in an order in which each succeeds on the objects of d61e1363.
 * `@name` is a file in `inputs/`.
 */
const COMMAND_LINES = [
  'job list -A',
  'job status canary -n shop',
  'job why filler',
  'job diff -f @job.json',
  'task status canary -n shop',
  'task history migrate -n shop',
  'task history tick',
  'top jobs',
  'top tasks',
  'top roles',
  'top agents',
  'what-if -f @job.json',
  'what-if -f @largeJob.json',
  'cron next -A',
  'role tree',
  'quota list',
  'agent list',
  'framework list -A',
  'framework why tick-tock',
  'framework why persistent-counter',
  'offers',
  'completion bash',
  'import deployment @deployment.json --role shop',
  'import marathon @marathon.json --role shop --image busybox:1.36',
  'import aurora @hello.aurora --role shop --image busybox:1.36',
  'import singularity @request.json @deploy.json --role shop --image busybox:1.36',
  'import chronos @chronos.json --role shop --image busybox:1.36',
  'job update -f @job.json --timeout 0s',
  'job scale hello 2',
  'job restart hello',
  'job pause canary -n shop',
  'job resume canary -n shop',
  'job abort canary -n shop',
  'job rollback canary -n shop --to 1',
  'job kill giant',
  'cron run tick',
  'cron suspend tick',
  'cron resume tick',
  'agent freeze mezzo-node-1',
  'agent drain mezzo-node-1',
  'agent activate mezzo-node-1',
] as const;

const withPath = (word: string): string =>
  word.startsWith('@') ? join(import.meta.dirname, 'inputs', word.slice(1)) : word;

/** The exit code of each command, and the fields that it prints with `--output json`. */
export async function commandAnswers(served: ServedCluster): Promise<Answers> {
  const answers: { [line: string]: Answer } = {};
  for (const line of COMMAND_LINES) {
    const running = runCommand(served, [...line.split(' ').map(withPath), '--output=json']);
    // Only this one waits for the clock; reports of usage and offers must not expire meanwhile.
    const answer = await (line.startsWith('what-if') ? served.whileTimePasses(running) : running);
    answers[line] = {
      status: answer.exitCode ?? (answer.failed === true ? 1 : 0),
      type: 'application/json',
      fields: [...new Set(jsonFields(JSON.parse(written(answer, 'json'))))].toSorted(),
    };
  }
  return answers;
}
