import { selects as selectsLabels } from '../../common/model/labelSelector.ts';
import { PERSISTENT_VOLUME_CLAIMS, PERSISTENT_VOLUMES } from '../../common/schema/kubeKinds.ts';
import type {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from '../../common/schema/kubeObjects.ts';
import { parseQuantity } from '../../common/schema/quantity.ts';
import type { MemoryApiServer } from '../fakeApi/memoryApiServer.ts';

/** A node that is tried for a Pod. */
export interface Attempt {
  readonly api: MemoryApiServer;
  readonly pod: Pod;
  readonly node: Node;
  readonly nodes: readonly Node[];
  /** Returns the other Pods that occupy a node. */
  readonly podsOn: (node: Node) => readonly Pod[];
}

type Labels = { readonly [name: string]: string };

const matches = (selector: Labels = {}, labels: Labels = {}): boolean =>
  Object.entries(selector).every(([name, value]) => labels[name] === value);

const parse = (resource: string, quantity = '0'): number =>
  parseQuantity(resource === 'cpu' ? 'cpus' : 'mem', quantity) ?? 0;

const parsedRequests = new WeakMap<object, ReadonlyMap<string, number>>();

function requestsOf({
  spec: { containers, initContainers = [] },
}: Pod): ReadonlyMap<string, number> {
  const known = parsedRequests.get(containers);
  if (known !== undefined) return known;
  const total = new Map([['pods', 1]]);
  const sidecars = initContainers.filter(({ restartPolicy }) => restartPolicy === 'Always');
  for (const { resources } of [...containers, ...sidecars])
    for (const [name, quantity] of Object.entries(resources?.requests ?? {}))
      total.set(name, (total.get(name) ?? 0) + parse(name, quantity));
  parsedRequests.set(containers, total);
  return total;
}

export const freeAmount = ({ node, podsOn }: Attempt, resource: string): number =>
  podsOn(node).reduce(
    (free, pod) => free - (requestsOf(pod).get(resource) ?? 0),
    parse(resource, node.status?.allocatable?.[resource]),
  );

const hostPorts = ({ spec }: Pod): readonly number[] =>
  spec.containers.flatMap(({ ports = [] }) => ports.flatMap(({ hostPort }) => hostPort ?? []));

const requiredTerms = ({ spec }: Pod, kind: 'podAffinity' | 'podAntiAffinity') =>
  spec.affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];
type Term = ReturnType<typeof requiredTerms>[number];

const selects = (term: Term, author: Pod, { metadata }: Pod): boolean =>
  author.metadata.namespace === metadata.namespace &&
  selectsLabels(term.labelSelector, metadata.labels ?? {});

const podsNear = ({ node, nodes, podsOn }: Attempt, { topologyKey }: Term): readonly Pod[] =>
  nodes
    .filter(({ metadata }) => metadata.labels?.[topologyKey] !== undefined)
    .filter(
      ({ metadata }) => metadata.labels?.[topologyKey] === node.metadata.labels?.[topologyKey],
    )
    .flatMap(podsOn);

export const hasAntiAffinity = (pod: Pod): boolean =>
  requiredTerms(pod, 'podAntiAffinity').length > 0;

function reachesVolume({ api, pod, node }: Attempt, name: string): boolean {
  const key = { name, namespace: pod.metadata.namespace ?? '' };
  const claim = api.peek(PERSISTENT_VOLUME_CLAIMS, key) as PersistentVolumeClaim | undefined;
  if (claim === undefined) return false;
  const volume = api.peek(PERSISTENT_VOLUMES, { name: claim.spec.volumeName ?? '' }) as
    | PersistentVolume
    | undefined;
  const fields: Labels = { ...node.metadata.labels, 'metadata.name': node.metadata.name };
  return (volume?.spec.nodeAffinity?.required?.nodeSelectorTerms ?? [{}]).some(
    ({ matchExpressions = [], matchFields = [] }) =>
      [...matchExpressions, ...matchFields].every((rule) =>
        rule.values?.includes(fields[rule.key] ?? ''),
      ),
  );
}

function hasAffinityTo({ spec }: Pod, { metadata }: Node): boolean {
  const fields: Labels = { ...metadata.labels, 'metadata.name': metadata.name };
  const required = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  return (required?.nodeSelectorTerms ?? [{}]).some(({ matchExpressions = [], matchFields = [] }) =>
    [...matchExpressions, ...matchFields].every(({ key, operator, values }) => {
      const isFound = values?.some((value) => value === fields[key]) ?? key in fields;
      return isFound === (operator === 'In' || operator === 'Exists');
    }),
  );
}

/** Each filter returns kube-scheduler's reason against the node, or false. */
const FILTERS: readonly ((attempt: Attempt, avoiders: readonly Pod[]) => string | false)[] = [
  ({ node, pod }) =>
    node.spec?.unschedulable === true &&
    !pod.spec.tolerations?.some(({ key }) => key === 'node.kubernetes.io/unschedulable') &&
    'node(s) were unschedulable',
  ({ node, pod }) =>
    (node.spec?.taints ?? []).some(
      ({ key, effect }) =>
        effect !== 'PreferNoSchedule' &&
        !pod.spec.tolerations?.some(
          (toleration) =>
            (toleration.key ?? key) === key && (toleration.effect ?? effect) === effect,
        ),
    ) && 'node(s) had untolerated taint(s)',
  ({ node, pod }) =>
    !(matches(pod.spec.nodeSelector, node.metadata.labels) && hasAffinityTo(pod, node)) &&
    "node(s) didn't match Pod's node affinity/selector",
  ({ node, pod, podsOn }) =>
    hostPorts(pod).some((port) => podsOn(node).flatMap(hostPorts).includes(port)) &&
    "node(s) didn't have free ports for the requested pod ports",
  (attempt) => {
    const [lacking] =
      [...requestsOf(attempt.pod)].find(
        ([name, amount]) => amount > 0 && amount > freeAmount(attempt, name),
      ) ?? [];
    return lacking !== undefined && `Insufficient ${lacking}`;
  },
  (attempt) =>
    (attempt.pod.spec.volumes ?? []).some(
      ({ persistentVolumeClaim: claim }) => claim && !reachesVolume(attempt, claim.claimName),
    ) && "node(s) didn't match PersistentVolume's node affinity",
  (attempt) =>
    requiredTerms(attempt.pod, 'podAffinity').some((term) => {
      const isSelected = (other: Pod): boolean => selects(term, attempt.pod, other);
      const isFirst =
        isSelected(attempt.pod) && !attempt.nodes.flatMap(attempt.podsOn).some(isSelected);
      return !isFirst && !podsNear(attempt, term).some(isSelected);
    }) && "node(s) didn't match pod affinity rules",
  (attempt) =>
    requiredTerms(attempt.pod, 'podAntiAffinity').some((term) =>
      podsNear(attempt, term).some((other) => selects(term, attempt.pod, other)),
    ) && "node(s) didn't match pod anti-affinity rules",
  (attempt, avoiders) =>
    avoiders.some((other) =>
      requiredTerms(other, 'podAntiAffinity').some(
        (term) => selects(term, other, attempt.pod) && podsNear(attempt, term).includes(other),
      ),
    ) && "node(s) didn't satisfy existing pods anti-affinity rules",
];

/**
 * Returns the first reason why the Pod may not run on the node. `avoiders` are the Pods that have
 * anti-affinity.
 * Does not: know the operators Gt and Lt, topology spread, or init containers that end.
 */
export function reasonAgainst(attempt: Attempt, avoiders: readonly Pod[]): string | undefined {
  for (const filter of FILTERS) {
    const reason = filter(attempt, avoiders);
    if (reason !== false) return reason;
  }
  return undefined;
}
