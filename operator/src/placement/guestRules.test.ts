import { expect, test } from '@jest/globals';
import { ADMITTED_AS } from '../../../common/model/guest.ts';
import type { NodeSelectorTerm } from '../../../common/model/podPlacement.ts';
import { inPools } from '../../../common/model/pools.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { runningTask } from '../../../test/support/preemptionState.ts';
import { gangOfMember, partNameOf, spareAmong } from './gangParts.ts';
import { guestRulesOf } from './guestRules.ts';

const OWN = { key: 'disk', operator: 'In', values: ['ssd'] } as const;
const PIN = { key: 'spot', operator: 'NotIn', values: ['true'] } as const;
const BY_NAME = { matchFields: [{ ...OWN, key: 'metadata.name' }] };
const TERMS = {
  uid: 'p',
  role: 'web',
  tier: 'production',
  priority: 0,
  set: 's',
  instance: 0,
  at: '2026-01-01T00:00:00Z',
};

const podWith = (spec: object, more: object = {}) =>
  ({
    metadata: { name: 'p', namespace: 'apps', uid: 'p' },
    spec: { containers: [], ...spec },
    ...more,
  }) as Pod;
const requiring = (nodeSelectorTerms: readonly NodeSelectorTerm[]) => ({
  affinity: {
    nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } },
  },
});
const admitted = (pin?: object[]) => ({
  metadata: {
    ...podWith({}).metadata,
    annotations: { [ADMITTED_AS]: JSON.stringify({ ...TERMS, pin }) },
  },
});

// biome-ignore format: a table
test.each<{ when: string; has: NodeSelectorTerm[]; pin?: object[]; wrote?: NodeSelectorTerm[] }>([
  { when: 'it has no pin', has: [{ matchExpressions: [OWN, PIN] }], wrote: [{ matchExpressions: [OWN, PIN] }] },
  { when: 'it has only its pin', has: [{ matchExpressions: [PIN] }], pin: [PIN] },
  { when: 'the pin ends each of its terms', has: [{ matchExpressions: [OWN, OWN, PIN] }, { ...BY_NAME, matchExpressions: [PIN] }], pin: [PIN], wrote: [{ matchExpressions: [OWN, OWN] }, BY_NAME] },
  { when: 'one of its terms is empty', has: [{}, { matchExpressions: [OWN, PIN] }], pin: [PIN], wrote: [{}, { matchExpressions: [OWN] }] },
])("the node affinity that a guest's author wrote if $when", ({ has, pin, wrote }) => {
  const { constraints, placement } = guestRulesOf(podWith(requiring(has), admitted(pin)));
  expect([constraints, placement.nodeAffinity]).toEqual([[], wrote]);
});

test("a guest's list of pools is a constraint", () => {
  expect(guestRulesOf(podWith({}, { guest: { pools: ['a'] } })).constraints).toEqual([
    inPools(['a']),
  ]);
});

// biome-ignore format: a table
test.each<[string, Pod, boolean]>([
  ['its pin', podWith(requiring([{ matchExpressions: [PIN] }]), admitted([PIN])), true],
  ['empty rules', podWith({ nodeSelector: {}, tolerations: [] }), true],
  ['its size', podWith({ containers: [{ name: 'c', resources: { requests: { cpu: '1' } } }] }), false],
  ['a node selector', podWith({ nodeSelector: { disk: 'ssd' } }), false],
  ['a toleration', podWith({ tolerations: [{ operator: 'Exists' }] }), false],
  ['a node affinity', podWith(requiring([{ matchExpressions: [OWN] }])), false],
  ['its pools', podWith({}, { guest: { pools: ['a'] } }), false],
])('whether a member that differs in %s is in the same part of a gang', (_what, pod, isSame) => {
  expect(partNameOf(pod) === partNameOf(podWith({}))).toBe(isSame);
});

test('a gang can spare members in all, or in each part if it needs each', () => {
  const members = ['x', 'x', 'x', 'y'].map((part) => ({
    ...runningTask('p', {}),
    pod: podWith({}, { guest: { gang: { part } } }),
  }));
  const parts = [
    { name: 'x', minCount: 1, resources: {} },
    { name: 'y', minCount: 2, resources: {} },
  ];
  const spare = (more: object) =>
    members.map(({ pod }) =>
      spareAmong(gangOfMember({ minCount: 3, parts, ...more }, pod), members),
    );
  expect(spare({})).toEqual([1, 1, 1, 1]);
  expect(spare({ needsEachPart: true })).toEqual([2, 2, 2, -1]);
  expect(gangOfMember({ minCount: 3 }, podWith({}))).toEqual({ minCount: 3 });
});
