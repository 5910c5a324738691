import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, afterEach, beforeAll, describe, expect, test } from '@jest/globals';
import { build } from 'esbuild';
import { MAINTENANCE_WINDOWS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { startWholeOperator, type WholeOperator } from '../../support/wholeOperator.ts';
import * as withToday from '../program/index.ts';
import { LAST_RELEASE, writeReleasedPackage } from '../release.ts';

// Programs of the releases against today's operator: with today's client, and with that of the last release.

let operator: WholeOperator;
let folder: string;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'mezzo-compat-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));
afterEach(() => operator?.stop());

async function startOperator(nodes: number): Promise<void> {
  operator = await startWholeOperator({ nodes });
  operator.make(ROLES, 'eng', { path: 'eng' });
}

async function withReleasedClient(): Promise<typeof withToday> {
  await writeReleasedPackage(LAST_RELEASE, folder);
  const outfile = join(folder, 'programs.mjs');
  await build({
    entryPoints: [join(import.meta.dirname, '..', 'program', 'index.ts')],
    alias: { 'mezzo/client': join(folder, 'client.mjs') },
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
  });
  return (await import(pathToFileURL(outfile).href)) as typeof withToday;
}

describe.each(['today', LAST_RELEASE])('with the client of %s', (client) => {
  let programs: typeof withToday;
  beforeAll(async () => {
    programs = client === 'today' ? withToday : await withReleasedClient();
  });
  const CODECS = ['jsonCodec', 'protobufCodec'] as const;

  test.each(CODECS)('the program of 2b77a2c works with %s', async (codec) => {
    await startOperator(1);
    const program = new programs.Program({
      url: operator.url,
      codec: programs[codec],
      idFile: join(folder, `${client}-${codec}`),
      planMaintenance: (agent) =>
        operator.make(MAINTENANCE_WINDOWS, 'planned', {
          agents: [agent],
          start: new Date(Date.now() + 86_400_000).toISOString().replace(/\.\d+/, ''),
          durationSeconds: 3_600,
          mode: 'Drain',
        }),
    });
    await program.run();
    expect(program.log).toEqual([
      'op-1 is OPERATION_FINISHED',
      'task-1 is TASK_RUNNING',
      'node-1 will be maintained',
      'subscribed again as itself',
      'task-1 is still TASK_RUNNING',
      'task-1 is TASK_KILLED',
      'the offer has 7 fields',
      'its id is forgotten',
      'unauthenticated (401), to be tried again: false',
    ]);
  });

  test.each(CODECS)('the programs of 11a7ca72d work with %s', async (codec) => {
    await startOperator(2);
    const options = { url: operator.url, codec: programs[codec] };
    expect(await programs.runTasks(options)).toEqual([
      'subscribed: true, with 2 tasks',
      'launched one on node-2',
      'attempt 3 of one is TASK_KILLED',
      'it was offered node-2',
    ]);
    expect(await programs.askForOffers(options)).toEqual([
      'node-1 lends nothing',
      'node-2 lends nothing',
    ]);
  });
});
