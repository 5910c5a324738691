import { hasKubernetes } from '../../../support/kubernetesVersion.ts';
import { container, cpu, HOST, type PodCase, type Variants } from './podCase.ts';

/** kube-scheduler is configured to leave this resource to an extender. */
export const OF_EXTENDER = 'example.com/of-extender';

function ask(draft: PodCase, name: string, amount: string): void {
  draft.limits[name] = amount;
  draft.node.allocatable[name] = amount;
}

function hugePages(draft: PodCase, size: string, amount: string): void {
  draft.requests['memory'] = '64Mi';
  ask(draft, `hugepages-${size}`, amount);
  draft.decoy();
}

function withoutCpu(draft: PodCase): void {
  delete draft.requests['cpu'];
  draft.cpuMillis.containers = 0;
}

export const RESOURCES: Variants = {
  none: withoutCpu,
  'all memory': (draft) => ask(draft, 'memory', draft.pick('8Gi', '1e9', '1Mi', '1500M')),
  'ephemeral storage': (draft) => ask(draft, 'ephemeral-storage', draft.pick('1Gi', '20Ti')),
  'huge pages': (draft) => hugePages(draft, '2Mi', draft.pick('2Mi', '4Gi')),
  'terabytes of huge pages': (draft) => hugePages(draft, '1Gi', '12Ti'),
  GPUs: (draft) => ask(draft, 'nvidia.com/gpu', draft.pick('1', '8')),
  extended: (draft) => ask(draft, 'example.com/fpga', draft.pick('1', '1k', '64Gi', '20Ti')),
  'zero of a missing resource': ({ limits }) => Object.assign(limits, { 'example.com/none': '0' }),
  "an extender's resource": ({ limits }) => Object.assign(limits, { [OF_EXTENDER]: '1' }),
  'no GPU, on a node with GPUs': ({ node }) =>
    Object.assign(node.allocatable, { 'nvidia.com/gpu': '8' }),
  'no memory, on a node that has too little'(draft) {
    const resources = { requests: { memory: '9Gi' } };
    draft.neighbour(draft.node, { containers: [container('main', { resources })] });
  },
  'no CPU, on a full node'(draft) {
    withoutCpu(draft);
    draft.cpuMillis.others = 1000;
    draft.neighbour(draft.node, { containers: [container('main', cpu(1000))] });
  },
};

const SIDECAR = container('sidecar', { ...cpu(100), restartPolicy: 'Always' });
const INIT = container('init', cpu(2000));

function init(
  { spec, cpuMillis }: PodCase,
  initContainers: readonly object[],
  millis: number,
): void {
  spec['initContainers'] = initContainers;
  cpuMillis.containers = millis;
}

export const INIT_CONTAINERS: Variants = {
  'larger than the others': (draft) => init(draft, [INIT], 2000),
  sidecar: (draft) => init(draft, [SIDECAR], draft.cpuMillis.containers + 100),
  'before a sidecar': (draft) => init(draft, [INIT, SIDECAR], 2000),
  'after a sidecar': (draft) => init(draft, [SIDECAR, INIT], 2100),
};

const POD_LEVEL: Variants = {
  requests({ spec, cpuMillis }) {
    cpuMillis.containers += 300;
    Object.assign(spec, cpu(cpuMillis.containers));
  },
  limits({ spec, cpuMillis }) {
    cpuMillis.containers ||= 4000;
    spec['resources'] = { limits: { cpu: '4' } };
  },
  'huge pages'({ spec, node, cpuMillis }) {
    cpuMillis.containers ||= 4000;
    spec['resources'] = { limits: { cpu: '4', 'hugepages-2Mi': '4Gi' } };
    node.allocatable['hugepages-2Mi'] = '4Gi';
  },
};
export const POD_RESOURCES = hasKubernetes(34) ? POD_LEVEL : {};

function runtime(draft: PodCase, fields: object): void {
  draft.add('node.k8s.io/v1 RuntimeClass', { name: draft.id }, { handler: 'runc', ...fields });
  draft.spec['runtimeClassName'] = draft.id;
}

export const RUNTIME_CLASSES: Variants = {
  overhead(draft) {
    draft.cpuMillis.overhead = 120;
    runtime(draft, { overhead: { podFixed: { cpu: '120m' } } });
  },
  scheduling(draft) {
    const taint = { key: 'sandbox', effect: 'NoSchedule' };
    draft.node.taints.push(taint);
    draft.node.labels['sandbox'] = 'yes';
    runtime(draft, { scheduling: { nodeSelector: { sandbox: 'yes' }, tolerations: [taint] } });
  },
};

/** Puts a Pod of a lower priority in the way. */
function victim(draft: PodCase, spec: object, metadata: object = {}): void {
  const [own, lower] = draft.pick(['high', undefined], ['high', 'low'], [undefined, 'low']);
  draft.spec['priorityClassName'] = own;
  draft.neighbour(draft.node, { ...spec, priorityClassName: lower }, metadata);
}

const filler = ({ nodeMillis }: PodCase) => ({ containers: [container('main', cpu(nodeMillis))] });

export const PRIORITY: Variants = {
  'any class': (draft) =>
    Object.assign(draft.spec, {
      priorityClassName: draft.pick('low', 'high', 'system-cluster-critical'),
    }),
  'preemptionPolicy Never'(draft) {
    draft.add(
      'scheduling.k8s.io/v1 PriorityClass',
      { name: draft.id },
      { value: 10, preemptionPolicy: 'Never' },
    );
    draft.spec['priorityClassName'] = draft.id;
  },
  'preempts for CPU': (draft) => victim(draft, filler(draft)),
  'preempts a Pod without a class'(draft) {
    draft.spec['priorityClassName'] = 'high';
    draft.neighbour(draft.node, { ...filler(draft), priorityClassName: undefined });
  },
  "preempts a DaemonSet's Pod"(draft) {
    const owner = {
      apiVersion: 'apps/v1',
      kind: 'DaemonSet',
      name: 'logs',
      uid: 'logs',
      controller: true,
    };
    victim(draft, filler(draft), { ownerReferences: [owner] });
  },
  'preempts for a Pod slot'(draft) {
    draft.node.allocatable['pods'] = '1';
    victim(draft, {});
  },
  'preempts for a port'(draft) {
    const ports = [{ containerPort: 90, hostPort: 90 }];
    draft.main['ports'] = ports;
    victim(draft, { containers: [container('main', { ports })] });
  },
  'preempts for its anti-affinity'(draft) {
    const labels = { noisy: draft.id };
    const term = {
      topologyKey: HOST,
      labelSelector: { matchLabels: labels },
      namespaceSelector: {},
    };
    draft.affinity['podAntiAffinity'] = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    victim(draft, {}, { labels });
  },
};
