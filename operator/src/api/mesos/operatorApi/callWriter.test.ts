import { expect, test } from '@jest/globals';
import {
  KubeApiError,
  type KubeObject,
  type WriteOptions,
} from '../../../../../common/ports/kubeApi.ts';
import { viewerOf } from '../../../../../test/support/clusterOf.ts';
import { FakeClock } from '../../../../../test/support/fakeClock.ts';
import { silentLog } from '../../../../../test/support/frameworkHarness.ts';
import type { WriteCall } from '../../../mesosAdmin/calls/planCall.ts';
import type { WrittenCall } from '../../../mesosAdmin/calls/types.ts';
import type { RouteContext } from '../../context.ts';
import { createCallWriter } from './callWriter.ts';

const VIEW = { agents: [], frameworks: [], tasks: [], roles: [], windows: [], inverseAnswers: [] };
const CALL = {
  kind: 'UPDATE_WEIGHTS',
  body: { weight_infos: [{ role: 'eng', weight: 2 }] },
} as unknown as WriteCall;

/**
 * Makes the call while another writer causes `conflicts` conflicts. Returns the outcome and the
 * recorded reads, writes and calls.
 */
async function callThrough(conflicts: number) {
  const clock = new FakeClock();
  let left = conflicts;
  let reads = 0;
  let written = 0;
  const create = async (_ref: unknown, object: KubeObject, options?: WriteOptions) => {
    await Promise.resolve();
    left -= 1;
    if (left >= 0) throw new KubeApiError('conflict', 'the object has been modified');
    if (options?.dryRun !== true) written += 1;
    return object;
  };
  const cluster = viewerOf(() => {
    reads += 1;
    return VIEW;
  });
  const access = { may: () => Promise.resolve({ kind: 'allowed' }) };
  const calls: string[] = [];
  const onWritten = ({ kind, principal, writes }: WrittenCall) =>
    calls.push(`${principal} ${kind} ${writes.length}`);
  const operatorApi = { cluster, kube: { create }, access, impersonate: false, onWritten };
  const write = createCallWriter({ clock, log: silentLog, operatorApi } as unknown as RouteContext);
  const refusal = write(CALL, { name: 'alice', groups: [] });
  await clock.advance(5_000);
  return { refusal: await refusal, reads, written, calls };
}

test('a call is planned again when its planned writes are out of date', async () => {
  expect(await callThrough(2)).toEqual({
    refusal: undefined,
    reads: 3,
    written: 1,
    calls: ['alice UPDATE_WEIGHTS 1'],
  });
});

test('a call fails with a conflict when its planned writes are out of date on every attempt', async () => {
  const { refusal, reads, written, calls } = await callThrough(1_000);
  expect(refusal).toMatchObject({ kind: 'conflict' });
  expect([reads, written, calls]).toEqual([5, 0, []]);
});
