import { expect, test } from '@jest/globals';
import { buildPodTemplate, TOPOLOGY } from '../model/changes.ts';
import { GuestWorld } from './guestWorld.ts';

const { spec: podSpec } = buildPodTemplate({ name: 'shop', cpus: 1 });
const FILLED =
  '1 node is filled by Pods that Mezzo does not manage (nearest: node-1, which lacks 1 cpus)';

/** The only node of zone a is full. Zone b has 17 pairs of nodes, each pair with its own taint. */
async function pendingOf(spec: object) {
  const world = new GuestWorld({ nodes: [1] });
  world.apply({ kind: 'foreignPod', name: 'filler', node: 'node-1', cpus: 1 });
  for (let at = 0; at < 34; at += 1)
    world.apply({ kind: 'node', name: `b-${at}`, cpus: 1, zone: 'b', taint: `pool-${at % 17}` });
  world.startOperator();
  world.service('shop', 'web', 1, { spec });
  await world.pass(20);
  return world.serviceStatus('shop').pending;
}

test.each([
  {
    sentence: 'are not selected by nodeSelector or nodeAffinity of the template',
    spec: {
      template: undefined,
      podTemplate: { spec: { ...podSpec, nodeSelector: { [TOPOLOGY.zone]: 'a' } } },
    },
  },
  {
    sentence: `break the constraint on ${TOPOLOGY.zone}`,
    spec: { constraints: [{ attribute: TOPOLOGY.zone, operator: 'In', values: ['a'] }] },
  },
])('the report ignores the taints of agents that $sentence', async ({ sentence, spec }) => {
  expect((await pendingOf(spec))?.summary).toContain(
    `none of 35 nodes fits; 34 nodes ${sentence}; ${FILLED}`,
  );
});

test('a shortened report keeps the agent that is closest to fitting, and counts the rest', async () => {
  const pending = await pendingOf({});
  expect(pending?.summary).toContain(`${FILLED}; 28 nodes have other obstacles`);
  expect(pending?.heldBack?.at(-1)).toMatchObject({ nearestAgent: 'node-1' });
});
