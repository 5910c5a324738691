import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { jsonCodec, protobufCodec } from 'mezzo/client';
import { MAINTENANCE_WINDOWS, ROLES } from '../../../common/schema/mezzoKinds.ts';
import { startWholeOperator, type WholeOperator } from '../../support/wholeOperator.ts';
import { Program } from '../program/program.ts';

let operator: WholeOperator;
let folder: string;

beforeAll(async () => {
  operator = await startWholeOperator({ nodes: 1 });
  operator.make(ROLES, 'eng', { path: 'eng' });
  folder = await mkdtemp(join(tmpdir(), 'mezzo-compat-'));
});
afterAll(async () => {
  await operator?.stop();
  await rm(folder, { recursive: true, force: true });
});

test.each([
  ['JSON', jsonCodec],
  ['protobuf', protobufCodec],
])('a program written for the release works, in %s', async (name, codec) => {
  const program = new Program({
    url: operator.url,
    codec,
    idFile: join(folder, name),
    planMaintenance: (agent) =>
      operator.make(MAINTENANCE_WINDOWS, name.toLowerCase(), {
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
