import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs, promisify } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { endWithReader } from '../../common/system/endWithReader.ts';
import type { BusySize } from '../feed/busyFeed.ts';
import { tableOf } from './goals.ts';
import { measureConsole } from './measureConsole.ts';

const HELP = `npm run bench:console -- [flags]      measure the web console's load on browsers, its server and the operator against its goals

  --agents N      agents (5000)
  --tasks N       tasks (50000)
  --changes N     changes of tasks per second (200)
  --minutes N     how long the page with all tasks stays open, beside 50 viewers (5)
  --json          one line of JSON

bench/README.md explains the results. Run it on an otherwise idle machine with Chromium.
`;

const FEED = fileURLToPath(new URL('../feed/cli.ts', import.meta.url));

interface Flags extends BusySize {
  readonly minutes: number;
}

function parse(argv: readonly string[]): { readonly flags: Flags; readonly json: boolean } {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      agents: { type: 'string', default: '5000' },
      tasks: { type: 'string', default: '50000' },
      changes: { type: 'string', default: '200' },
      minutes: { type: 'string', default: '5' },
      json: { type: 'boolean', default: false },
    },
  });
  const flags = {
    agents: Number(values.agents),
    tasks: Number(values.tasks),
    changes: Number(values.changes),
    minutes: Number(values.minutes),
  };
  for (const [name, value] of Object.entries(flags))
    if (!Number.isSafeInteger(value) || value < 1)
      throw new Error(`--${name} must be a whole number above 0`);
  return { flags, json: values.json };
}

const say = (line: string): void => void process.stderr.write(`${line}\n`);

/** Prints the figures. The exit code is 0 whether or not they meet the goals. */
async function main(argv: readonly string[]): Promise<number> {
  let asked: ReturnType<typeof parse>;
  try {
    asked = parse(argv);
  } catch (error) {
    process.stderr.write(`${errorMessage(error)}\n${HELP}`);
    return 2;
  }
  const { flags, json } = asked;
  say('the feed, without the console …');
  const feedPercent = await measureFeed(flags);
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-console-'));
  try {
    const viewedMs = flags.minutes * 60_000;
    const measured = await measureConsole({ ...flags, viewedMs, folder, say });
    const figures = { ...measured, feedPercent };
    const text = json ? JSON.stringify({ ...flags, ...figures }) : tableOf(figures);
    process.stdout.write(`${text}\n`);
    return 0;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Runs `npm run bench:feed` before everything else. */
async function measureFeed({ agents, tasks, changes }: BusySize): Promise<number> {
  const size = Object.entries({ agents, tasks, changes });
  const flags = size.flatMap(([name, value]) => [`--${name}`, String(value)]);
  const { stdout } = await promisify(execFile)(process.execPath, [FEED, ...flags, '--json']);
  return (JSON.parse(stdout) as { readonly processorPercent: number }).processorPercent;
}

endWithReader();
process.exitCode = await main(process.argv.slice(2));
process.exit();
