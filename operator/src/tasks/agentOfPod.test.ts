import { expect, test } from '@jest/globals';
import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { API_VERSION } from '../../../common/schema/mezzoKinds.ts';
import { taskPod } from '../../../test/support/operatorWorld.ts';
import { ledgerOf } from '../capacity/ledger.ts';
import { POD_INDEXERS } from '../manager/watches.ts';
import { driftOfAmounts } from '../offers/decideLedgerDrift.ts';
import { agentOfPod } from './agentOfPod.ts';

/** The nodes that a Pod can refer to: bound, chosen and nominated. */
interface Places {
  readonly bound?: string;
  readonly chosen?: string;
  readonly nominated?: string;
}

const JOB = { apiVersion: API_VERSION, kind: 'ServiceJob', name: 'shop', uid: 'uid-shop' };
const OURS = { ownerReferences: [JOB] };
const SOMEBODYS = { labels: {} };

function podOf(metadata: Partial<Pod['metadata']>, { bound, chosen, nominated }: Places): Pod {
  const annotations = chosen === undefined ? {} : { [ANNOTATION.agent]: chosen };
  const pod = taskPod({ annotations, metadata });
  const { containers } = pod.spec;
  return {
    ...pod,
    spec: { containers, ...(bound === undefined ? {} : { nodeName: bound }) },
    status: {
      phase: 'Pending',
      ...(nominated === undefined ? {} : { nominatedNodeName: nominated }),
    },
  };
}

test.each<[string, Pod, string | undefined]>([
  ['a Pod counts where it is bound', podOf(SOMEBODYS, { bound: 'a' }), 'a'],
  ['a task counts where Mezzo wants it', podOf(OURS, { chosen: 'a' }), 'a'],
  ['a Pod of others counts where it is nominated', podOf(SOMEBODYS, { nominated: 'a' }), 'a'],
  ['a task that is nominated too counts once', podOf(OURS, { chosen: 'a', nominated: 'a' }), 'a'],
  [
    'a task counts where Mezzo wants it until it is bound elsewhere',
    podOf(OURS, { chosen: 'a', nominated: 'b' }),
    'a',
  ],
  [
    'a task counts where it is bound, and no longer where Mezzo wanted it',
    podOf(OURS, { bound: 'b', chosen: 'a', nominated: 'a' }),
    'b',
  ],
  [
    'a Pod of others counts where it is bound, and no longer where it was nominated',
    podOf(SOMEBODYS, { bound: 'b', nominated: 'a' }),
    'b',
  ],
  [
    'a Pod of others is not believed to be chosen for a node',
    podOf(SOMEBODYS, { chosen: 'a', nominated: 'b' }),
    'b',
  ],
  ['a Pod that names no node counts nowhere', podOf(OURS, {}), undefined],
])('%s', (_sentence, pod, agent) => {
  const agents = agent === undefined ? [] : [agent];
  const ledger = ledgerOf([pod], []);
  expect(agentOfPod(pod)).toBe(agent);
  expect(POD_INDEXERS.node(pod)).toEqual(agents);
  expect([...ledger.podCount]).toEqual(agents.map((name) => [name, 1]));
  expect(driftOfAmounts([pod], ledger)).toEqual([]);
});

test.each<[string, Pod]>([
  ['a task', podOf({ ...OURS, deletionTimestamp: '2026-01-01T00:00:00Z' }, { chosen: 'a' })],
  [
    'a Pod of others',
    podOf({ ...SOMEBODYS, deletionTimestamp: '2026-01-01T00:00:00Z' }, { nominated: 'a' }),
  ],
])('%s that was deleted before it was bound uses no capacity', (_whose, pod) => {
  const ledger = ledgerOf([pod], []);
  expect(ledger.podCount.size).toBe(0);
  expect(driftOfAmounts([pod], ledger)).toEqual([]);
});
