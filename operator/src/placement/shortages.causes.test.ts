import { expect, test } from '@jest/globals';
import { describeWait } from '../../../common/explain/waits/describeWait.ts';
import { vetoText } from '../../../common/model/causes/veto.ts';
import { rolePath } from '../../../common/model/ids.ts';
import { cpus } from '../../../test/support/handBooks.ts';
import { cpuAgent } from '../../../test/support/placement/smallCluster.ts';
import { waitingGroup } from '../../../test/support/preemptionState.ts';
import { type Occupancy, type Occupant, shortageOn } from './shortages.ts';

const pod = (name: string, count: number, more: Partial<Occupant> = {}): Occupant => ({
  namespace: 'apps',
  name,
  resources: cpus(count),
  role: 'ops',
  kubePriority: 0,
  ...more,
});
const held = (own: number, all: number) => ({ heldOn: () => ({ own: cpus(own), all: cpus(all) }) });
const reserved = (...counts: number[]) => ({
  reservedOn: () => counts.map((count, at) => [`r${at}`, cpus(count)] as const),
});
const NOTHING: Occupancy = {
  ...reserved(),
  heldOn: () => ({ own: {}, all: {} }),
  stuckOn: () => [],
  foreignRequestsOn: () => ({}),
  foreignOn: () => [],
  countedOn: () => [],
  shownKeyOf: (key) => key,
};
const NOT_EVICTED = 'Mezzo evicts no Pod that is only counted';

// The task needs 3 CPUs. The node has 4, of which 1 is free.
// biome-ignore format: a table
test.each<Partial<Occupancy> & { when: string; total?: number; cause?: string; details?: string }>([
  { when: 'tasks use the capacity' },
  { when: 'the second reservation would make it fit', ...reserved(1, 1, 1), cause: 'ReservedForRole:r1' },
  { when: 'its own hold would too', ...reserved(1), ...held(1, 2), cause: 'HeldForThisJob' },
  { when: 'it also needs the hold of another job', ...held(1, 2), cause: 'HeldForOtherJob' },
  { when: 'it also needs the capacity of stuck Pods', ...held(0, 1), stuckOn: () => [pod('b', 0.5), pod('a', 0.5), pod('c', 0.5), pod('none', 0)], cause: 'StuckTerminating', details: 'on A, 3 stuck Pods request 1500m cpus, and the largest (apps/a) requests 500m cpus' },
  { when: 'stuck Pods are too small', stuckOn: () => [pod('a', 1)] },
  { when: 'a counted Pod is in the way', countedOn: () => [pod('a', 2)], details: `on A, 1 counted Pod (apps/a, role ops) requests 2 cpus; ${NOT_EVICTED}` },
  { when: 'it has a negative priority', countedOn: () => [pod('a', 2, { kubePriority: -1, namespace: 'x' })], details: 'on A, 1 counted Pod (in another namespace, role ops) requests 2 cpus; kube-scheduler may preempt those of negative priority, but not for a gang, a Mezzo job or a framework' },
  { when: 'only a small one has', countedOn: () => [pod('a', 0.5, { kubePriority: -1 }), pod('b', 1.5)], details: `on A, 2 counted Pods request 2 cpus, and the largest (apps/b, role ops) requests 1500m cpus; ${NOT_EVICTED}` },
  { when: 'counted Pods are too small', countedOn: () => [pod('a', 1)] },
  { when: 'unmanaged Pods leave too little', total: 2, foreignRequestsOn: () => cpus(2), foreignOn: () => [pod('a', 2)], cause: 'ForeignPods', details: 'on A, 1 unmanaged Pod (apps/a) requests 2 cpus' },
  { when: 'they have ended since', total: 2, foreignRequestsOn: () => cpus(2), cause: 'ForeignPods' },
  { when: 'they leave enough', total: 2, foreignRequestsOn: () => cpus(1) },
  { when: 'Mezzo has enough beside them', total: 3, foreignRequestsOn: () => cpus(2) },
])('the cause of a shortage if $when: $cause', ({ total = 4, cause, details, ...occupancy }) => {
  const host = { agent: cpuAgent('A', total, {}, { allocatable: cpus(4) }), role: rolePath('web'), resources: cpus(1), revocable: {} };
  const shortage = shortageOn(host, waitingGroup(cpus(3)), { ...NOTHING, ...occupancy });
  const text = describeWait(shortage?.details?.() ?? []) || undefined;
  expect([shortage?.veto && vetoText(shortage.veto), text]).toEqual([cause, details]);
});
