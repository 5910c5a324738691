import { expect, test } from '@jest/globals';
import { vetoText } from '../../../../common/model/causes/veto.ts';
import { MAX_POD_TERMS } from '../../../../common/model/podPlacement.ts';
import type { PodRules } from '../../../../common/model/podRules.ts';
import {
  type HandPod,
  handCluster,
  seenOf,
} from '../../../../test/support/placement/handCluster.ts';
import { placementOf, readPlacement } from './placementOf.ts';
import { PlacementRules } from './placementRules.ts';
import { avoidedValues, avoiding, lookupsFor } from './podCounter.ts';

const NODES = [
  { name: 'a', labels: { zone: 'a', rack: 'a', 'kubernetes.io/os': 'linux' } },
  {
    name: 'b',
    labels: { zone: 'b' },
    taints: [{ key: 'soft', effect: 'PreferNoSchedule' as const }],
  },
];
const WEB = { app: 'web' };
const term = (app: string, topologyKey = 'zone') => ({
  topologyKey,
  labelSelector: { matchLabels: { app } },
});
type Term = ReturnType<typeof term>;
const near = (...terms: Term[]): PodRules => ({
  affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
});
const apart = (...terms: Term[]): PodRules => ({
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
});
const prefers = (kind: string): PodRules => ({
  affinity: {
    [kind]: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        { weight: 7, podAffinityTerm: term('web') },
      ],
    },
  },
});
const spread = (
  whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway',
  ...terms: Term[]
): PodRules => ({
  topologySpreadConstraints: terms.map((each) => ({ ...each, maxSkew: 1, whenUnsatisfiable })),
});
const ports = (...numbers: number[]): PodRules => ({
  containers: [{ ports: numbers.map((port) => ({ containerPort: port, hostPort: port })) }],
});
const rulesOf = (
  spec: PodRules,
  pods: readonly HandPod[] = [],
  labels: Record<string, string> = WEB,
) =>
  new PlacementRules(
    readPlacement({ metadata: { labels }, spec }, 'shop'),
    handCluster(NODES, pods),
  );
const faultOn = (rules: PlacementRules, node: string) => {
  const veto = rules.podFault(node);
  return veto && vetoText(veto);
};

// A Pod with the label app=web asks for node a. Unless a row says otherwise, the other Pod has that label too.
// biome-ignore format: a table
test.each<{ with: string; spec: PodRules; other?: Partial<HandPod>; alone?: string; beside?: string; points?: number; conflicts?: boolean }>([
  { with: 'ports', spec: ports(81, 80, 82), other: { spec: ports(81, 80, 82, 79) }, beside: 'HostPort:80', conflicts: true },
  { with: 'another port', spec: ports(80), other: { spec: ports(81) } },
  { with: 'a port on all addresses', spec: ports(80), other: { spec: { containers: [{ ports: [{ containerPort: 80, hostPort: 80, hostIP: '10.0.0.1' }] }] } }, beside: 'HostPort:80', conflicts: true },
  { with: 'affinity', spec: near(term('db')), other: { labels: { app: 'db' } }, alone: 'PodAffinity:zone' },
  { with: 'anti-affinity', spec: apart(term('db'), term('web')), beside: 'PodAntiAffinity:zone', conflicts: true },
  { with: 'anti-affinity to others', spec: apart(term('db')) },
  { with: 'a rule, beside a Pod that avoids it', spec: apart(term('db')), other: { spec: apart(term('web'), term('web', 'rack'), term('db')) }, beside: 'AvoidedByPods:rack', conflicts: true },
  { with: 'a spread constraint', spec: spread('DoNotSchedule', term('db'), term('web')), beside: 'TopologySpread:zone', conflicts: true },
  { with: 'a spread constraint in another namespace', spec: spread('DoNotSchedule', term('web')), other: { namespace: 'bank' } },
  { with: 'a spread constraint on other Pods', spec: spread('DoNotSchedule', term('db')) },
  { with: 'a wish to spread', spec: spread('ScheduleAnyway', term('web'), term('web', 'rack')), points: -40 },
  { with: 'a wish to be near', spec: prefers('podAffinity'), points: 7 },
  { with: 'a wish to be apart', spec: prefers('podAntiAffinity'), points: -7 },
])('the rules of a Pod with $with follow another Pod that comes and goes', ({ spec, other, alone, beside, points = 0, conflicts = false }) => {
  const pod = { on: 'a', labels: WEB, ...other };
  const [rules, loaded] = [rulesOf(spec), rulesOf(spec, [pod])];
  const states = () => [rules, loaded].map((each) => [faultOn(each, 'a'), each.podPoints('a')]);
  expect(states()).toEqual([[alone, 0], [beside, points]]);
  rules.change(seenOf(pod), 1);
  loaded.change(seenOf(pod), -1);
  expect(states()).toEqual([[beside, points], [alone, 0]]);
  expect([rules.conflictsWith(seenOf(pod)), rules.dependOnPods, rules.hasMovingPreferences]).toEqual([conflicts, true, points !== 0]);
});

test('a Pod without rules depends on other Pods only once one of them avoids any', () => {
  const rules = rulesOf({});
  rules.change(seenOf({ on: 'a' }), 1);
  expect(rules.dependOnPods).toBe(false);
  rules.change(seenOf({ on: 'a', spec: apart(term('web')) }), 1);
  expect([rules.dependOnPods, faultOn(rules, 'a'), faultOn(rules, 'b')]).toEqual([
    true,
    'AvoidedByPods:zone',
    undefined,
  ]);
});

test('a nominated Pod meets no affinity of a different Pod, and an unknown node breaks no rule', () => {
  const rules = rulesOf(near(term('db')));
  rules.change(
    { ...seenOf({ on: 'a', labels: { app: 'db' }, spec: near(term('db')) }), isNominated: true },
    1,
  );
  rules.change(seenOf({ on: 'unknown', labels: { app: 'db' } }), 1);
  expect(faultOn(rules, 'a')).toBe('PodAffinity:zone');
  expect([
    rules.podFault('unknown'),
    rules.nodeFault('unknown'),
    rules.nodePoints('unknown'),
  ]).toEqual([undefined, undefined, 0]);
});

test('a soft taint outweighs a preference for a node', () => {
  const preference = {
    matchExpressions: [{ key: 'zone', operator: 'In' as const, values: ['b'] }],
  };
  const rules = rulesOf({
    affinity: {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }],
      },
    },
  });
  expect(['a', 'b'].map((node) => rules.nodePoints(node))).toEqual([-0, -100]);
});

test("a Pod's own label for the system must match that of the node", () => {
  const faults = ['linux', 'windows'].map((os) =>
    rulesOf({}, [], { 'kubernetes.io/os': os }).labelFault('a'),
  );
  expect(faults).toEqual([undefined, { code: 'OperatingSystem', detail: 'windows' }]);
});

test.each<[string, (...terms: Term[]) => PodRules]>([
  ['podAffinity', near],
  ['podAntiAffinity', apart],
  ['topologySpreadConstraints', (...terms) => spread('DoNotSchedule', ...terms)],
])('a Pod with too many terms in %s runs nowhere, and the excess is not read', (field, specOf) => {
  const [most, more] = [0, 1].map((extra) =>
    specOf(...Array.from({ length: MAX_POD_TERMS + extra }, () => term('web'))),
  ) as [PodRules, PodRules];
  expect([most, more].map((spec) => faultOn(rulesOf(spec), 'a'))).toEqual([
    undefined,
    `TooManyTerms:${field}`,
  ]);
  expect(readPlacement({ spec: more }, 'shop')).toEqual({
    ...readPlacement({ spec: most }, 'shop'),
    overfullField: field,
  });
});

test.each<[string, PodRules]>([
  ['a system', { os: { name: 'linux' } }],
  [
    'a node affinity without terms',
    {
      affinity: {
        nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [] } },
      },
    },
  ],
  ['a preference', prefers('podAffinity')],
])('a Pod with only %s has a placement', (_what, spec) => {
  expect(placementOf({ spec }, 'shop')).toEqual(readPlacement({ spec }, 'shop'));
});

const IN_TWO = {
  matchExpressions: [
    { key: 'x', operator: 'NotIn', values: ['1'] },
    { key: 'app', operator: 'In', values: ['web', 'db', 'web'] },
  ],
} as const;
const FIVE = { matchLabels: { a: '1', b: '1', c: '1', d: '1', e: '1' } };

// biome-ignore format: a table
test.each<{ with: string; selection: Parameters<typeof lookupsFor>[0]; lookups: string[]; avoided: string[] }>([
  { with: 'a label', selection: { selector: { matchLabels: WEB }, namespaces: ['shop'] }, lookups: ['label app: web', 'namespace: shop'], avoided: ['shop app=web'] },
  { with: 'two values in two namespaces', selection: { selector: IN_TWO, namespaces: ['shop', 'bank', 'shop'] }, lookups: ['label app: web,db', 'namespace: shop,bank'], avoided: ['* app=web', '* app=db'] },
  { with: 'no label', selection: { selector: undefined, namespaces: ['shop'] }, lookups: ['namespace: shop'], avoided: ['shop *'] },
  { with: 'five labels in selected namespaces', selection: { selector: FIVE, namespaces: ['shop'], namespaceSelector: {} }, lookups: ['label a: 1', 'label b: 1', 'label c: 1', 'label d: 1'], avoided: ['* a=1'] },
  { with: 'no label in selected namespaces', selection: { selector: {}, namespaces: [], namespaceSelector: {} }, lookups: ['all: *'], avoided: ['* *'] },
])('the indexes for a term with $with', ({ selection, lookups, avoided }) => {
  expect(lookupsFor(selection).map(({ index, values }) => `${index}: ${values.join()}`)).toEqual(lookups);
  expect(avoidedValues([{ ...selection, topologyKey: 'zone' }])).toEqual(['*', ...avoided]);
});

test('a Pod looks for the Pods that avoid it by its namespace and labels, or by any', () => {
  expect(avoiding({ namespace: 'shop', labels: WEB })).toMatchObject({
    countsLostPods: false,
    lookups: [{ index: 'avoids', values: ['shop app=web', 'shop *', '* app=web', '* *'] }],
  });
});

const inZone = (zone: string): PodRules['affinity'] => ({
  nodeAffinity: {
    requiredDuringSchedulingIgnoredDuringExecution: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'zone', operator: 'In', values: [zone] }] }],
    },
  },
});
const BY_ZONE = { ...term('web'), maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule' } as const;

// One such Pod runs on node a, and none on node b.
// biome-ignore format: a table
test.each<{ when: string; spec: PodRules; fault?: string }>([
  { when: 'its node affinity excludes b', spec: { affinity: inZone('a'), topologySpreadConstraints: [BY_ZONE] } },
  { when: 'the constraint ignores that', spec: { affinity: inZone('a'), topologySpreadConstraints: [{ ...BY_ZONE, nodeAffinityPolicy: 'Ignore' }] }, fault: 'TopologySpread:zone' },
  { when: 'b lacks the key of another constraint', spec: spread('DoNotSchedule', term('web'), term('web', 'rack')) },
  { when: 'its selector is empty', spec: { topologySpreadConstraints: [{ ...BY_ZONE, labelSelector: {} }] } },
])('the veto for a second spread Pod on a node if $when: $fault', ({ spec, fault }) => {
  expect(faultOn(rulesOf(spec, [{ on: 'a', labels: WEB }]), 'a')).toBe(fault);
});

test('a Pod with affinity to itself may be the first again once the others have gone', () => {
  const pod = { on: 'b', labels: WEB };
  const rules = rulesOf(near(term('web')), [pod]);
  expect(faultOn(rules, 'a')).toBe('PodAffinity:zone');
  rules.change(seenOf(pod), -1);
  expect(faultOn(rules, 'a')).toBeUndefined();
});

test('the removal of a Pod that was never counted takes no port', () => {
  const rules = rulesOf(ports(80));
  rules.change(seenOf({ on: 'a', spec: ports(80) }), -1);
  expect(faultOn(rules, 'a')).toBeUndefined();
});

test('each kind of rule looks its Pods up by the index that finds them', () => {
  const cluster = handCluster(NODES, []);
  const asked: string[] = [];
  const countPods: typeof cluster.countPods = (counter) => {
    asked.push(counter.lookups.map(({ index, values }) => `${index}: ${values.join()}`).join('; '));
    return cluster.countPods(counter);
  };
  const spec = {
    ...near(term('db')),
    topologySpreadConstraints: [BY_ZONE, { ...BY_ZONE, labelSelector: {} }],
  };
  expect(
    new PlacementRules(readPlacement({ spec }, 'shop'), { ...cluster, countPods }).dependOnPods,
  ).toBe(true);
  expect(asked).toEqual([
    'label app: web; namespace: shop',
    'namespace: ',
    'label app: db; namespace: shop',
    'avoids: shop *,* *',
  ]);
});

test('the emptiest domain is counted again after a change, without the nodes whose taints count', () => {
  const nodes = [
    ...NODES,
    { name: 'c', labels: { zone: 'c' }, taints: [{ key: 'k', effect: 'NoSchedule' as const }] },
  ];
  const spec = { topologySpreadConstraints: [{ ...BY_ZONE, nodeTaintsPolicy: 'Honor' as const }] };
  const rules = new PlacementRules(
    readPlacement({ metadata: { labels: WEB }, spec }, 'shop'),
    handCluster(nodes, [{ on: 'a', labels: WEB }]),
  );
  expect(faultOn(rules, 'a')).toBe('TopologySpread:zone');
  rules.change(seenOf({ on: 'b', labels: WEB }), 1);
  expect(faultOn(rules, 'a')).toBeUndefined();
});
