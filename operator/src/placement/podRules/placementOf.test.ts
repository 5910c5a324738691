import { expect, test } from '@jest/globals';
import type { PodPlacement } from '../../../../common/model/podPlacement.ts';
import { type PodLike, placementOf } from './placementOf.ts';

const labels = { app: 'web', 'pod-template-hash': 'a1' };
const selector = { matchLabels: { app: 'web' } };
const topologyKey = 'kubernetes.io/hostname';
const antiAffinity = (term: object): PodLike['spec'] => ({
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey, labelSelector: selector, ...term },
      ],
    },
  },
});
const ownHash = { key: 'pod-template-hash', operator: 'In', values: ['a1'] };

test('returns no placement for a Pod without placement rules or labels', () => {
  expect(placementOf({ spec: { containers: [{ ports: [{ containerPort: 80 }] }] } }, 'shop')).toBe(
    undefined,
  );
});

test.each<[string, PodLike['spec'], Partial<PodPlacement>]>([
  [
    'a term without namespaces applies to the namespace of the Pod',
    antiAffinity({}),
    { podAntiAffinity: [{ topologyKey, selector, namespaces: ['shop'] }] },
  ],
  [
    'a selector of namespaces stands in for its own',
    antiAffinity({ namespaceSelector: {} }),
    { podAntiAffinity: [{ topologyKey, selector, namespaces: [], namespaceSelector: {} }] },
  ],
  [
    'keys of labels become conditions, but for those it lacks',
    antiAffinity({ matchLabelKeys: ['pod-template-hash', 'track'] }),
    {
      podAntiAffinity: [
        {
          topologyKey,
          selector: { ...selector, matchExpressions: [ownHash as never] },
          namespaces: ['shop'],
        },
      ],
    },
  ],
  [
    'spreading that must hold, and spreading that should',
    {
      topologySpreadConstraints: [
        { topologyKey, maxSkew: 2, whenUnsatisfiable: 'DoNotSchedule', labelSelector: selector },
        { topologyKey: 'zone', maxSkew: 1, whenUnsatisfiable: 'ScheduleAnyway' },
      ],
    },
    {
      spread: [
        {
          topologyKey,
          maxSkew: 2,
          minDomains: 1,
          selector,
          honorsAffinity: true,
          honorsTaints: false,
        },
      ],
      preferred: {
        nodes: [],
        pods: [],
        spread: [
          {
            topologyKey: 'zone',
            maxSkew: 1,
            minDomains: 1,
            honorsAffinity: true,
            honorsTaints: false,
          },
        ],
      },
    },
  ],
  [
    'ports of the host, those of a sidecar too',
    {
      containers: [{ ports: [{ containerPort: 80, hostPort: 8080 }, { containerPort: 81 }] }],
      initContainers: [
        { ports: [{ containerPort: 5, hostPort: 5 }] },
        {
          restartPolicy: 'Always',
          ports: [{ containerPort: 6, hostPort: 6, protocol: 'UDP', hostIP: '10.0.0.1' }],
        },
      ],
    },
    {
      hostPorts: [
        { port: 6, protocol: 'UDP', address: '10.0.0.1' },
        { port: 8080, protocol: 'TCP', address: '0.0.0.0' },
      ],
    },
  ],
  [
    'with the network of the host, each port is one of the host',
    { hostNetwork: true, containers: [{ ports: [{ containerPort: 8080 }] }] },
    { hostPorts: [{ port: 8080, protocol: 'TCP', address: '0.0.0.0' }] },
  ],
])('%s', (_what, spec, expected) => {
  expect(placementOf({ metadata: { labels }, spec }, 'shop')).toMatchObject(expected);
});
