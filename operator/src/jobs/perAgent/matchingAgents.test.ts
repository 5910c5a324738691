import { expect, test } from '@jest/globals';
import { NODES } from '../../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { FakeClock } from '../../../../test/support/fakeClock.ts';
import { OperatorWorld, taskPod } from '../../../../test/support/operatorWorld.ts';
import { groupOf } from '../shared/groupOf.ts';
import { countPerAgent } from './gatherPerAgent.ts';
import { MatchingAgents } from './matchingAgents.ts';

const TAINT = { key: 'dedicated', value: 'db', effect: 'NoSchedule' };

/** Three nodes: `a` and `b` in one rack, and a tainted `c` in another. */
function cluster(podSpec: object = {}, constraints: readonly object[] = []) {
  const all = new OperatorWorld(new FakeClock());
  for (const [name, rack] of Object.entries({ a: 'r1', b: 'r1', c: 'r2' })) {
    all.node(name, { cpu: '1' });
    const spec = name === 'c' ? { taints: [TAINT] } : {};
    all.api.patch(NODES, { name }, 'merge', { metadata: { labels: { rack } }, spec });
  }
  const podTemplate = { spec: { containers: [{ name: 'main', image: 'logs' }], ...podSpec } };
  const job = all.make(SERVICE_JOBS, 'logs', {
    role: '*',
    perAgent: true,
    podTemplate,
    constraints,
  });
  return { all, group: groupOf('ServiceJob', job as ServiceJobObject, all) };
}

const tolerations = [{ operator: 'Exists' }];
const nodeSelectorTerms = [{ matchExpressions: [{ key: 'rack', operator: 'In', values: ['r2'] }] }];
const affinity = {
  nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
};

test.each([
  { what: 'no toleration', podSpec: {}, count: 2 },
  { what: 'a toleration', podSpec: { tolerations }, count: 3 },
  { what: 'a required affinity', podSpec: { tolerations, affinity }, count: 1 },
  {
    what: 'one instance per rack',
    podSpec: { tolerations },
    constraints: [{ attribute: 'rack', operator: 'MaxPerValue', limit: 1 }],
    count: 2,
  },
])('a job with $what has $count instances', ({ podSpec, constraints, count }) => {
  const { all, group } = cluster(podSpec, constraints);
  expect(countPerAgent(all.world, group, [])).toBe(count);
});

test('nodes are read again only after a change that can affect the matches', () => {
  const { all, group } = cluster();
  const matching = new MatchingAgents(all.world);
  for (const watch of matching.watches) watch(() => undefined);
  const before = matching.of(group);
  all.pod(taskPod({ instance: 0 }));
  all.api.patch(NODES, { name: 'a' }, 'merge', { metadata: { annotations: { seen: 'now' } } });
  expect(matching.of(group)).toBe(before);
  all.api.patch(NODES, { name: 'c' }, 'merge', { spec: { taints: null } });
  expect(matching.of(group).get('c')?.isOpen).toBe(true);
});
