import { expect, test } from '@jest/globals';
import { vetoText } from '../../../../common/model/causes/veto.ts';
import type { PodRules, SpreadConstraint } from '../../../../common/model/podRules.ts';
import {
  type HandNode,
  type HandPod,
  handCluster,
} from '../../../../test/support/placement/handCluster.ts';
import { readPlacement } from './placementOf.ts';
import { PlacementRules } from './placementRules.ts';

/** Two nodes in zone a, one in zone b, and one in no zone. */
const NODES: readonly HandNode[] = [
  { name: 'a1', labels: { host: 'a1', zone: 'a', 'kubernetes.io/os': 'linux' } },
  { name: 'a2', labels: { host: 'a2', zone: 'a', 'kubernetes.io/os': 'linux' } },
  { name: 'b1', labels: { host: 'b1', zone: 'b', 'kubernetes.io/os': 'windows' } },
  {
    name: 'gpu',
    labels: { host: 'gpu' },
    taints: [{ key: 'gpu', value: 'yes', effect: 'NoSchedule' }],
  },
];
const NAMESPACES = { shop: { team: 'web' }, bank: { team: 'money' } };
const web = { matchLabels: { app: 'web' } };
const db = { matchLabels: { app: 'db' } };
const tolerations = [{ operator: 'Exists' as const }];

type Terms = NonNullable<
  NonNullable<PodRules['affinity']>['podAffinity']
>['requiredDuringSchedulingIgnoredDuringExecution'];
const near = (...terms: NonNullable<Terms>): PodRules => ({
  affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
});
const apart = (...terms: NonNullable<Terms>): PodRules => ({
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } },
});
const spread = (topologyKey: string, more: Partial<SpreadConstraint> = {}): PodRules => ({
  topologySpreadConstraints: [
    { topologyKey, maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector: web, ...more },
  ],
});
const onHost = (port: number, more: object = {}): PodRules => ({
  containers: [{ ports: [{ containerPort: port, hostPort: port, ...more }] }],
});
const pod = (on: string, app: string, more: Partial<HandPod> = {}): HandPod => ({
  on,
  labels: { app },
  ...more,
});

interface Row {
  readonly spec: PodRules;
  readonly pods?: readonly HandPod[];
  readonly faults: { readonly [node: string]: string };
}
const TAINTED = { gpu: 'NodeTainted:gpu=yes:NoSchedule' };

test.each<[string, Row]>([
  ['a Pod without wishes goes anywhere but to tainted nodes', { spec: {}, faults: TAINTED }],
  ['a toleration opens a tainted node', { spec: { tolerations }, faults: {} }],
  [
    'a node selector and an affinity must both hold, terms of which one is enough',
    {
      spec: {
        nodeSelector: { zone: 'a' },
        affinity: {
          nodeAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: {
              nodeSelectorTerms: [
                { matchFields: [{ key: 'metadata.name', operator: 'In', values: ['a2'] }] },
                { matchExpressions: [{ key: 'zone', operator: 'In', values: ['b'] }] },
              ],
            },
          },
        },
      },
      faults: { a1: 'NodeSelector', b1: 'NodeSelector', ...TAINTED },
    },
  ],
  [
    'the system must be that of the node, where the node names one',
    { spec: { os: { name: 'linux' }, tolerations }, faults: { b1: 'OperatingSystem:linux' } },
  ],
  [
    'a port of the host is taken once, by whichever Pod, one that is leaving too',
    {
      spec: { ...onHost(8080), tolerations },
      pods: [
        pod('a1', 'x', { spec: onHost(8080), namespace: 'bank' }),
        pod('a2', 'x', { spec: onHost(8080), leaving: true }),
        pod('b1', 'x', { spec: onHost(8080, { protocol: 'UDP' }) }),
        pod('gpu', 'x', { spec: onHost(8081) }),
      ],
      faults: { a1: 'HostPort:8080', a2: 'HostPort:8080' },
    },
  ],
  [
    'two Pods may have the same port of different addresses',
    {
      spec: { ...onHost(80, { hostIP: '10.0.0.1' }), tolerations },
      pods: [
        pod('a1', 'x', { spec: onHost(80, { hostIP: '10.0.0.2' }) }),
        pod('a2', 'x', { spec: onHost(80) }),
      ],
      faults: { a2: 'HostPort:80' },
    },
  ],
  [
    'ports of containers are ports of the host with its network',
    {
      spec: { hostNetwork: true, containers: [{ ports: [{ containerPort: 80 }] }], tolerations },
      pods: [pod('a1', 'x', { spec: onHost(80) })],
      faults: { a1: 'HostPort:80' },
    },
  ],
  [
    'a Pod goes where in the zone the one it wants is',
    {
      spec: near({ topologyKey: 'zone', labelSelector: db }),
      pods: [pod('a1', 'db')],
      faults: { b1: 'PodAffinity:zone', ...TAINTED },
    },
  ],
  [
    'all its terms must mean the same Pod',
    {
      spec: near(
        { topologyKey: 'zone', labelSelector: db },
        { topologyKey: 'zone', labelSelector: { matchLabels: { tier: 'x' } } },
      ),
      pods: [pod('a1', 'db'), pod('a2', 'other', { labels: { tier: 'x' } })],
      faults: {
        a1: 'PodAffinity:zone',
        a2: 'PodAffinity:zone',
        b1: 'PodAffinity:zone',
        ...TAINTED,
      },
    },
  ],
  [
    'the first of Pods that want each other goes anywhere in the topology',
    {
      spec: { ...near({ topologyKey: 'zone', labelSelector: web }), tolerations },
      faults: { gpu: 'PodAffinity:zone' },
    },
  ],
  [
    'the second does not, though it is terminating',
    {
      spec: near({ topologyKey: 'zone', labelSelector: web }),
      pods: [pod('b1', 'web', { leaving: true })],
      faults: { a1: 'PodAffinity:zone', a2: 'PodAffinity:zone', ...TAINTED },
    },
  ],
  [
    'a Pod keeps away from those it must not meet, in its own namespace only',
    {
      spec: apart({ topologyKey: 'host', labelSelector: web }),
      pods: [pod('a1', 'web'), pod('a2', 'web', { namespace: 'bank' })],
      faults: { a1: 'PodAntiAffinity:host', ...TAINTED },
    },
  ],
  [
    'or in those that it selects',
    {
      spec: apart({
        topologyKey: 'host',
        labelSelector: web,
        namespaceSelector: { matchLabels: { team: 'money' } },
      }),
      pods: [pod('a1', 'web'), pod('a2', 'web', { namespace: 'bank' })],
      faults: { a2: 'PodAntiAffinity:host', ...TAINTED },
    },
  ],
  [
    'a Pod without wishes keeps away from those that will not have it near',
    {
      spec: {},
      pods: [
        pod('a1', 'db', {
          namespace: 'bank',
          spec: apart({ topologyKey: 'zone', labelSelector: web, namespaces: ['shop'] }),
        }),
        pod('b1', 'db', { spec: apart({ topologyKey: 'zone', labelSelector: db }) }),
      ],
      faults: { a1: 'AvoidedByPods:zone', a2: 'AvoidedByPods:zone', ...TAINTED },
    },
  ],
  [
    'no zone may be ahead of the emptiest, and a node without zone is out',
    {
      spec: { ...spread('zone'), tolerations },
      pods: [pod('a1', 'web')],
      faults: { a1: 'TopologySpread:zone', a2: 'TopologySpread:zone', gpu: 'TopologySpread:zone' },
    },
  ],
  [
    'Pods that are leaving, or of another namespace, do not count',
    {
      spec: spread('zone'),
      pods: [pod('a1', 'web', { leaving: true }), pod('a1', 'web', { namespace: 'bank' })],
      faults: TAINTED,
    },
  ],
  [
    'with fewer domains than wanted, the emptiest counts as empty',
    {
      spec: spread('zone', { minDomains: 3 }),
      pods: [pod('a1', 'web'), pod('b1', 'web')],
      faults: {
        a1: 'TopologySpread:zone',
        a2: 'TopologySpread:zone',
        b1: 'TopologySpread:zone',
        ...TAINTED,
      },
    },
  ],
  [
    'nodes that the Pod does not select are no part of the topology',
    {
      spec: { ...spread('host'), nodeSelector: { zone: 'a' } },
      pods: [pod('a1', 'web'), pod('a2', 'web')],
      faults: { b1: 'NodeSelector', ...TAINTED },
    },
  ],
  [
    'unless it says so',
    {
      spec: { ...spread('host', { nodeAffinityPolicy: 'Ignore' }), nodeSelector: { zone: 'a' } },
      pods: [pod('a1', 'web')],
      faults: { a1: 'TopologySpread:host', b1: 'NodeSelector', ...TAINTED },
    },
  ],
  [
    'tainted nodes are a part of it',
    {
      spec: spread('host'),
      pods: [pod('a1', 'web'), pod('a2', 'web'), pod('b1', 'web')],
      faults: {
        a1: 'TopologySpread:host',
        a2: 'TopologySpread:host',
        b1: 'TopologySpread:host',
        ...TAINTED,
      },
    },
  ],
  [
    'unless it says that taints count',
    {
      spec: spread('host', { nodeTaintsPolicy: 'Honor' }),
      pods: [pod('a1', 'web'), pod('a2', 'web'), pod('b1', 'web')],
      faults: TAINTED,
    },
  ],
  [
    'only Pods with the same value of a key are spread',
    {
      spec: spread('zone', { matchLabelKeys: ['version'] }),
      pods: [pod('a1', 'web', { labels: { app: 'web', version: '1' } })],
      faults: TAINTED,
    },
  ],
])('%s', (_sentence, { spec, pods = [], faults }) => {
  const labels = { app: 'web', version: '2' };
  const rules = new PlacementRules(
    readPlacement({ metadata: { labels }, spec }, 'shop'),
    handCluster(NODES, pods, NAMESPACES),
  );
  const found = NODES.flatMap(({ name }) => {
    const veto = rules.nodeFault(name) ?? rules.podFault(name);
    const fault = veto && vetoText(veto);
    return fault === undefined ? [] : [[name, fault]];
  });
  expect(Object.fromEntries(found)).toEqual(faults);
});

test('a Pod with affinity to itself follows the held room of an equal Pod', () => {
  const spec = near({ topologyKey: 'host', labelSelector: web });
  const read = () => readPlacement({ metadata: { labels: { app: 'web' } }, spec }, 'shop');
  const rules = new PlacementRules(read(), handCluster(NODES, [], NAMESPACES));
  rules.change({ node: 'a1', leaving: false, isNominated: true, placement: read() }, 1);
  expect(['a1', 'a2'].map((node) => rules.podFault(node)?.code)).toEqual([
    undefined,
    'PodAffinity',
  ]);
});
