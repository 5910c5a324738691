import { hasKubernetes } from '../../../support/kubernetesVersion.ts';
import {
  container,
  HOST,
  type NodeDraft,
  OUTSIDE,
  type PodCase,
  type Variants,
  ZONE,
} from './podCase.ts';

const required = (value: object) => ({ requiredDuringSchedulingIgnoredDuringExecution: value });
const preferred = (term: object) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, ...term }],
});

export const NODE_SELECTORS: Variants = {
  label(draft) {
    const labels = { disk: draft.pick('ssd', '') };
    Object.assign(draft.nodeSelector, labels);
    Object.assign(draft.node.labels, labels);
  },
  'a host name that differs from the node name'({ node, nodeSelector, id }) {
    Object.assign(node.labels, { [HOST]: `${id}.example`, hostname: 'other' });
    nodeSelector[HOST] = `${id}.example`;
  },
};

function terms({ node, affinity }: PodCase, ...nodeSelectorTerms: readonly object[]): void {
  node.labels['rank'] = '05';
  affinity['nodeAffinity'] = required({ nodeSelectorTerms });
}
const label = (key: string, operator: string, ...values: readonly string[]) => ({
  key,
  operator,
  values,
});
const all = (...matchExpressions: readonly object[]) => ({ matchExpressions });

export const NODE_AFFINITY: Variants = {
  'In and Exists': (draft) =>
    terms(draft, all(label('rank', 'In', '1', '05'), label(ZONE, 'Exists'))),
  'NotIn and DoesNotExist': (draft) =>
    terms(draft, all(label('none', 'NotIn', ''), label('none', 'DoesNotExist'))),
  'Gt and Lt': (draft) => terms(draft, all(label('rank', 'Gt', '4'), label('rank', 'Lt', '10'))),
  'matchFields, after terms that fail': (draft) =>
    terms(draft, {}, all(label('none', 'Exists')), {
      matchFields: [label('metadata.name', 'In', draft.node.name)],
    }),
  'preferred in vain'({ affinity }) {
    affinity['nodeAffinity'] = preferred({ preference: all(label('none', 'Exists')) });
  },
};

const term = (draft: PodCase, matchLabels: object, more: object = {}) => ({
  topologyKey: draft.pick(HOST, ZONE),
  labelSelector: { matchLabels },
  ...more,
});

/** Adds a Pod of the same app and namespace. The case's Pod has the version `new`. */
function sibling(draft: PodCase, node: NodeDraft, version = 'new'): void {
  draft.labels['version'] = 'new';
  draft.neighbour(node, {}, { namespace: draft.namespace, labels: { app: draft.id, version } });
}

function near(draft: PodCase, scope: object): void {
  draft.neighbour(draft.node, {}, { labels: { cache: draft.id } });
  draft.affinity['podAffinity'] = required([term(draft, { cache: draft.id }, scope)]);
}

export const POD_AFFINITY: Variants = {
  namespaces: (draft) => near(draft, { namespaces: [OUTSIDE] }),
  namespaceSelector: (draft) =>
    near(draft, { namespaceSelector: draft.pick({}, { matchLabels: { purpose: OUTSIDE } }) }),
  'to itself, as the first Pod'(draft) {
    draft.affinity['podAffinity'] = required([term(draft, { app: draft.id })]);
  },
  'preferred in vain'(draft) {
    draft.affinity['podAffinity'] = preferred({ podAffinityTerm: term(draft, { app: 'none' }) });
  },
};

function apart(draft: PodCase, node: NodeDraft, more: object, version?: string): void {
  sibling(draft, node, version);
  draft.affinity['podAntiAffinity'] = required([term(draft, { app: draft.id }, more)]);
}

export const POD_ANTI_AFFINITY: Variants = {
  required: (draft) => apart(draft, draft.decoy(), {}),
  matchLabelKeys: (draft) => apart(draft, draft.node, { matchLabelKeys: ['version'] }, 'old'),
  mismatchLabelKeys: (draft) => apart(draft, draft.node, { mismatchLabelKeys: ['version'] }),
  'a key that the node lacks': (draft) => apart(draft, draft.node, { topologyKey: 'none' }),
  'no selector': (draft) => apart(draft, draft.node, { labelSelector: undefined }),
  'other namespaces': (draft) =>
    apart(draft, draft.node, { namespaceSelector: { matchLabels: { purpose: OUTSIDE } } }),
  'of a neighbour, for its own namespace'(draft) {
    const podAntiAffinity = required([term(draft, { app: draft.id })]);
    draft.neighbour(draft.node, { affinity: { podAntiAffinity } });
  },
};

/** The node has a sibling, and a closed node has none. So only `more` lets the Pod be bound. */
function spread(draft: PodCase, more: object, version?: string): NodeDraft {
  const closed = draft.decoy();
  closed.taints.push({ key: 'closed', effect: 'NoSchedule' });
  sibling(draft, draft.node, version);
  const rule = { maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', ...more };
  draft.spec['topologySpreadConstraints'] = [term(draft, { app: draft.id }, rule)];
  return closed;
}

export const SPREAD: Variants = {
  ScheduleAnyway: (draft) => spread(draft, { whenUnsatisfiable: 'ScheduleAnyway' }),
  minDomains: (draft) => sibling(draft, spread(draft, { minDomains: 2 })),
  matchLabelKeys: (draft) => spread(draft, { matchLabelKeys: ['version', 'none'] }, 'old'),
  nodeTaintsPolicy: (draft) => spread(draft, { nodeTaintsPolicy: 'Honor' }),
  'maxSkew and nodeAffinityPolicy': (draft) =>
    spread(draft, { maxSkew: 2, nodeAffinityPolicy: 'Ignore' }),
  'an empty selector': (draft) => spread(draft, { labelSelector: {} }),
  'a node without the key': (draft) => delete spread(draft, { topologyKey: ZONE }).labels[ZONE],
};

function tolerate(draft: PodCase, toleration: object): void {
  draft.node.taints.push({
    key: 'level',
    value: '50',
    effect: draft.pick('NoSchedule', 'NoExecute'),
  });
  draft.tolerations.push({ key: 'level', ...toleration });
}

const COMPARISONS: Variants = {
  Gt: (draft) => tolerate(draft, { operator: 'Gt', value: '9' }),
  Lt: (draft) => tolerate(draft, { operator: 'Lt', value: '100' }),
};

export const TOLERATIONS: Variants = {
  Equal: (draft) => tolerate(draft, { operator: draft.pick('Equal', undefined), value: '50' }),
  Exists: (draft) => tolerate(draft, { operator: 'Exists', key: draft.pick('level', undefined) }),
  tolerationSeconds({ node, tolerations }) {
    node.taints.push({ key: 'level', effect: 'NoExecute' });
    tolerations.push({ key: 'level', effect: 'NoExecute', tolerationSeconds: 600 });
  },
  'none, for PreferNoSchedule': ({ node }) =>
    node.taints.push({ key: 'level', effect: 'PreferNoSchedule' }),
  ...(hasKubernetes(35) && COMPARISONS),
};

function state({ node, tolerations }: PodCase, name: string, conditions: object): void {
  const key = `node.kubernetes.io/${name}`;
  Object.assign(node.conditions, conditions);
  node.taints.push({ key, effect: 'NoSchedule' });
  tolerations.push({ key, operator: 'Exists' });
}

/** An unreachable node is left out: a Pod can be bound to it, but does not start. */
export const NODE_STATES: Variants = {
  cordoned(draft) {
    draft.node.unschedulable = true;
    state(draft, 'unschedulable', {});
  },
  'not ready': (draft) => state(draft, 'not-ready', { Ready: 'False' }),
  'memory pressure': (draft) => state(draft, 'memory-pressure', { MemoryPressure: 'True' }),
  'no network': (draft) => state(draft, 'network-unavailable', { NetworkUnavailable: 'True' }),
};

const port = (more: object = {}) => ({ ports: [{ containerPort: 80, hostPort: 80, ...more }] });

function listen(draft: PodCase, node: NodeDraft, own: object, other?: object): void {
  Object.assign(draft.main, port(own));
  draft.neighbour(node, { containers: [container('main', port(other))] });
}

export const PORTS: Variants = {
  protocol: (draft) => listen(draft, draft.node, { protocol: draft.pick('UDP', 'SCTP') }),
  hostIP: (draft) => listen(draft, draft.node, { hostIP: '127.0.0.1' }, { hostIP: '127.0.0.2' }),
  hostNetwork(draft) {
    draft.spec['hostNetwork'] = true;
    listen(draft, draft.decoy(), { hostPort: undefined });
  },
  "that of a neighbour's init container"(draft) {
    Object.assign(draft.main, port());
    draft.neighbour(draft.node, { initContainers: [container('init', port())] });
  },
};

export const SYSTEMS: Variants = {
  linux: ({ spec }) => Object.assign(spec, { os: { name: 'linux' } }),
  windows({ spec, node, nodeSelector }) {
    // The API server refuses Pod-level resources for Windows.
    Object.assign(spec, { os: { name: 'windows' }, resources: undefined });
    for (const labels of [node.labels, nodeSelector]) labels['kubernetes.io/os'] = 'windows';
  },
  'none, on Windows': ({ node }) => Object.assign(node.labels, { 'kubernetes.io/os': 'windows' }),
};
