import { expect, test } from '@jest/globals';
import type { PlacementConstraint, TaskGroup } from '../../../common/model/job.ts';
import type { NodeRequirement, NodeSelectorTerm } from '../../../common/model/podPlacement.ts';
import { inPools } from '../../../common/model/pools.ts';
import { withRules } from '../../../test/support/placement/smallCluster.ts';
import { waitingGroup } from '../../../test/support/preemptionState.ts';
import { canUseNewNode, newNodeTerms } from './nodeTerms.ts';

const is = (key: string, value: string, operator: 'In' | 'NotIn' = 'In') => ({
  key,
  operator,
  values: [value],
});
const term = (...matchExpressions: NodeRequirement[]) => ({ matchExpressions });
const requiring = (...nodeAffinity: NodeSelectorTerm[]) => ({
  placement: { ...withRules({}).placement, nodeAffinity },
});
const rule = (
  attribute: string,
  operator: PlacementConstraint['operator'],
  more: Partial<PlacementConstraint> = {},
) => ({ constraints: [{ attribute, operator, values: ['x'], ...more }] });

// biome-ignore format: a table
test.each<{ has: string; group: Partial<TaskGroup>; terms: string[]; canUse?: boolean }>([
  { has: 'no rules', group: {}, terms: [''] },
  { has: 'a node selector and a system', group: { ...withRules({ nodeSelector: { disk: 'ssd' } }), needsLinux: true }, terms: ['disk In ssd, kubernetes.io/os In linux'] },
  { has: 'a required value', group: rule('zone', 'In'), terms: ['zone In x'] },
  { has: 'an excluded value', group: rule('zone', 'NotIn'), terms: ['zone NotIn x'] },
  { has: 'an excluded attribute', group: rule('zone', 'DoesNotExist'), terms: ['zone DoesNotExist'] },
  { has: 'a maximum per value', group: rule('zone', 'MaxPerValue'), terms: ['zone Exists'] },
  { has: 'a list of pools', group: { constraints: [inPools(['a'])] }, terms: [''] },
  { has: 'an excluded node', group: rule('hostname', 'NotIn'), terms: [''] },
  { has: 'a required node', group: rule('hostname', 'In'), terms: [], canUse: false },
  { has: 'one task per node', group: rule('hostname', 'NotIn', { perAgent: true }), terms: [], canUse: false },
  { has: 'a node name as one alternative', group: requiring({ matchExpressions: [is('a', '1')], matchFields: [is('metadata.name', 'n')] }, { matchExpressions: [is('b', '1')], matchFields: [is('metadata.name', 'n', 'NotIn')] }), terms: ['b In 1'] },
  { has: 'alternatives and a volume in two zones', group: { ...requiring(term(is('a', '1')), term(is('a', '2'))), ...rule('hostname', 'In', { volumeTerms: [term(is('zone', 'x')), term(is('zone', 'y'))] }) }, terms: ['a In 1, zone In x', 'a In 1, zone In y', 'a In 2, zone In x', 'a In 2, zone In y'] },
  { has: 'too many alternatives', group: requiring(...Array.from({ length: 17 }, () => term(is('a', '1')))), terms: Array.from({ length: 16 }, () => 'a In 1') },
  { has: 'the tier revocable', group: { tier: 'revocable' }, terms: [''], canUse: false },
  { has: 'device claims', group: { devices: { gpus: 1 } }, terms: [''], canUse: false },
])('the labels of a new node for a task with $has', ({ group: more, terms, canUse = true }) => {
  const group = waitingGroup({}, more);
  const texts = newNodeTerms(group).map((all) => all.map((each) => Object.values(each).join(' ')).join(', '));
  expect([texts, canUseNewNode(group)]).toEqual([terms, canUse]);
});
