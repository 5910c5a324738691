import type { PodRules } from '../../../common/model/podRules.ts';
import * as fc from '../fastCheck.ts';
import type { HandNode, HandPod } from './handCluster.ts';

/** Labels of each namespace, by name. */
export const NAMESPACES = { shop: { team: 'web' }, bank: { team: 'money' } };
export const NODE_NAMES = ['n1', 'n2', 'n3', 'n4'];
const TOPOLOGIES = ['host', 'zone'];

const some = <T>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<T | undefined> =>
  fc.option(arbitrary, { nil: undefined, freq: 2 });
/** Generates a record, omitting undefined fields. */
const record = <T extends object>(
  fields: { [K in keyof T]-?: fc.Arbitrary<T[K] | undefined> },
): fc.Arbitrary<T> =>
  fc
    .record(fields as never)
    .map(
      (made) =>
        Object.fromEntries(Object.entries(made).filter(([, value]) => value !== undefined)) as T,
    );

const values = fc.constantFrom('1', '2');
const labels = record<Record<string, string>>({ app: some(values), track: some(values) });
const requirement = fc.record({
  key: fc.constantFrom('app', 'track', 'zone'),
  operator: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist'),
  values: fc.array(values, { minLength: 1, maxLength: 2 }),
});
const selector = record<object>({
  matchLabels: some(labels),
  matchExpressions: fc.array(requirement, { maxLength: 1 }),
});
/**
 * A selector with at least one condition. Empty selectors are avoided, because topology spreading
 * counts no Pods for them and that behaviour is undocumented.
 */
const condition = fc.record({ matchExpressions: fc.tuple(requirement) });
const podTerm = record<object>({
  topologyKey: fc.constantFrom(...TOPOLOGIES),
  labelSelector: some(selector),
  namespaces: some(fc.constantFrom(['bank'], ['bank', 'shop'])),
  namespaceSelector: some(fc.constantFrom({}, { matchLabels: { team: 'money' } })),
  matchLabelKeys: some(fc.constant(['track'])),
});
const podTerms = some(
  fc.record({
    requiredDuringSchedulingIgnoredDuringExecution: fc.array(podTerm, {
      minLength: 1,
      maxLength: 2,
    }),
  }),
);
const nodeTerm = fc.record({
  matchExpressions: fc.array(
    fc.record({
      key: fc.constantFrom('zone', 'size'),
      operator: fc.constantFrom('In', 'NotIn', 'Exists', 'DoesNotExist', 'Gt', 'Lt'),
      values: fc.tuple(values),
    }),
    { maxLength: 2 },
  ),
});
const policy = some(fc.constantFrom('Honor', 'Ignore'));
const spec = record<object>({
  nodeSelector: some(fc.constantFrom({ zone: '1' }, { zone: '2' })),
  affinity: some(
    record<object>({
      nodeAffinity: some(
        fc.record({
          requiredDuringSchedulingIgnoredDuringExecution: fc.record({
            nodeSelectorTerms: fc.array(nodeTerm, { minLength: 1, maxLength: 2 }),
          }),
        }),
      ),
      podAffinity: podTerms,
      podAntiAffinity: podTerms,
    }),
  ),
  tolerations: some(
    fc.constantFrom([{ operator: 'Exists' }], [{ key: 'gpu', value: '1' }], [{ key: 'gpu' }]),
  ),
  topologySpreadConstraints: some(
    fc.array(
      record<object>({
        topologyKey: fc.constantFrom(...TOPOLOGIES),
        maxSkew: fc.integer({ min: 1, max: 2 }),
        whenUnsatisfiable: fc.constant('DoNotSchedule'),
        minDomains: some(fc.constant(3)),
        labelSelector: some(condition),
        matchLabelKeys: some(fc.constant(['track'])),
        nodeAffinityPolicy: policy,
        nodeTaintsPolicy: policy,
      }),
      { minLength: 1, maxLength: 2 },
    ),
  ),
  hostNetwork: some(fc.constant(true)),
  containers: some(
    fc.constantFrom(
      [{ ports: [{ containerPort: 80 }] }],
      [{ ports: [{ containerPort: 80, hostPort: 81 }] }],
    ),
  ),
}) as fc.Arbitrary<PodRules>;

/** A Pod that has no node yet. */
export const anyPod = fc.record({
  labels,
  spec,
  namespace: fc.constantFrom('shop', 'shop', 'bank'),
});
export const anyPods = fc.array(
  fc
    .tuple(anyPod, fc.constantFrom(...NODE_NAMES), fc.boolean())
    .map(([pod, on, leaving]): HandPod => ({ ...pod, on, leaving })),
  { maxLength: 5 },
);
export const anyNodes: fc.Arbitrary<readonly HandNode[]> = fc.tuple(
  ...NODE_NAMES.map((name) =>
    fc.record({
      name: fc.constant(name),
      labels: record<Record<string, string>>({
        host: fc.constant(name),
        zone: some(values),
        size: some(values),
      }),
      taints: fc.constantFrom(
        [],
        [],
        [{ key: 'gpu', value: '1', effect: 'NoSchedule' as const }],
        [{ key: 'gpu', effect: 'PreferNoSchedule' as const }],
      ),
    }),
  ),
);
