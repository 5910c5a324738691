import type { LabelSelector, NodeRequirement } from '../../../common/model/podPlacement.ts';
import type { PodAffinityTerm, SpreadConstraint } from '../../../common/model/podRules.ts';
import type { Taint, Toleration } from '../../../common/model/taints.ts';
import type { HandNamespaces, HandNode, HandPod } from './handCluster.ts';

type Labels = Readonly<Record<string, string>>;
type Candidate = Omit<HandPod, 'on'>;

interface Cluster {
  readonly nodes: readonly HandNode[];
  readonly pods: readonly HandPod[];
  readonly namespaces: HandNamespaces;
}

/**
 * Reference implementation of whether a Pod may run on a node. It follows the Kubernetes
 * documentation literally, uses no indexes, and shares no code with the operator.
 */
export function mayRun(pod: Candidate, node: HandNode, cluster: Cluster): boolean {
  return (
    isTolerated(pod, node) &&
    isSelected(pod, node) &&
    hasPorts(pod, node, cluster) &&
    satisfiesAffinity(pod, node, cluster) &&
    !violatesOwnAntiAffinity(pod, node, cluster) &&
    !violatesOthersAntiAffinity(pod, node, cluster) &&
    (pod.spec?.topologySpreadConstraints ?? [])
      .filter((constraint) => constraint.whenUnsatisfiable === 'DoNotSchedule')
      .every((constraint, _at, all) => isSpread(pod, node, { cluster, rule: constraint, all }))
  );
}

const namespaceOf = ({ namespace = 'shop' }: Candidate): string => namespace;

function isTolerated({ spec }: Candidate, { taints = [] }: HandNode): boolean {
  const tolerations = spec?.tolerations ?? [];
  return taints
    .filter((taint) => taint.effect !== 'PreferNoSchedule')
    .every((taint) => tolerations.some((toleration) => toleratesOne(toleration, taint)));
}

function toleratesOne(toleration: Toleration, taint: Taint): boolean {
  const sameKey = toleration.key === undefined || toleration.key === taint.key;
  const sameEffect = toleration.effect === undefined || toleration.effect === taint.effect;
  const sameValue =
    toleration.operator === 'Exists' || (toleration.value ?? '') === (taint.value ?? '');
  return sameKey && sameEffect && sameValue;
}

function isSelected({ spec }: Candidate, { name, labels = {} }: HandNode): boolean {
  const terms =
    spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms;
  const bySelector = Object.entries(spec?.nodeSelector ?? {}).every(
    ([key, value]) => labels[key] === value,
  );
  const byAffinity =
    terms === undefined ||
    terms.some((term) => {
      const conditions = [
        ...(term.matchExpressions ?? []).map((expression) =>
          isMet(expression, labels[expression.key]),
        ),
        ...(term.matchFields ?? []).map((expression) => isMet(expression, name)),
      ];
      return conditions.length > 0 && !conditions.includes(false);
    });
  return bySelector && byAffinity;
}

function isMet({ operator, values = [] }: NodeRequirement, value: string | undefined): boolean {
  if (operator === 'Exists') return value !== undefined;
  if (operator === 'DoesNotExist') return value === undefined;
  if (operator === 'In') return value !== undefined && values.includes(value);
  if (operator === 'NotIn') return value === undefined || !values.includes(value);
  if (value === undefined) return false;
  const difference = Number(value) - Number(values[0]);
  return operator === 'Gt' ? difference > 0 : difference < 0;
}

function isChosen(selector: LabelSelector | undefined, labels: Labels = {}): boolean {
  if (selector === undefined) return false;
  const equal = Object.entries(selector.matchLabels ?? {}).map(([key, value]) => ({
    key,
    operator: 'In' as const,
    values: [value],
  }));
  return [...equal, ...(selector.matchExpressions ?? [])].every((expression) =>
    isMet(expression, labels[expression.key]),
  );
}

function portsOf({ spec }: Candidate): readonly string[] {
  return (spec?.containers ?? [])
    .flatMap((container) => container.ports ?? [])
    .flatMap((declared) => {
      const port =
        declared.hostPort ?? (spec?.hostNetwork === true ? declared.containerPort : undefined);
      return port === undefined ? [] : [`${declared.protocol ?? 'TCP'} ${port}`];
    });
}

function hasPorts(pod: Candidate, { name }: HandNode, { pods }: Cluster): boolean {
  const taken = pods.filter((other) => other.on === name).flatMap(portsOf);
  return !portsOf(pod).some((port) => taken.includes(port));
}

/** Whether `owner`'s affinity term matches the Pod `other`. */
function isAbout(
  { term, owner }: { readonly term: PodAffinityTerm; readonly owner: Candidate },
  other: Candidate,
  { namespaces }: Cluster,
): boolean {
  const isOwnOnly = term.namespaces === undefined && term.namespaceSelector === undefined;
  const isInReach = isOwnOnly
    ? namespaceOf(other) === namespaceOf(owner)
    : (term.namespaces ?? []).includes(namespaceOf(other)) ||
      isChosen(term.namespaceSelector, namespaces[namespaceOf(other)]);
  const sameKeys = (term.matchLabelKeys ?? []).every(
    (key) => owner.labels?.[key] === undefined || owner.labels[key] === other.labels?.[key],
  );
  return isInReach && sameKeys && isChosen(term.labelSelector, other.labels);
}

const isTogether = (
  key: string,
  first: HandNode | undefined,
  other: HandNode | undefined,
): boolean => first?.labels?.[key] !== undefined && first.labels[key] === other?.labels?.[key];

const termsOf = (
  { spec }: Candidate,
  kind: 'podAffinity' | 'podAntiAffinity',
): readonly PodAffinityTerm[] =>
  spec?.affinity?.[kind]?.requiredDuringSchedulingIgnoredDuringExecution ?? [];

const nodeOf = ({ on }: HandPod, { nodes }: Cluster): HandNode | undefined =>
  nodes.find(({ name }) => name === on);

function satisfiesAffinity(pod: Candidate, node: HandNode, cluster: Cluster): boolean {
  const terms = termsOf(pod, 'podAffinity');
  if (terms.length === 0) return true;
  if (terms.some(({ topologyKey }) => node.labels?.[topologyKey] === undefined)) return false;
  const isWanted = (other: Candidate): boolean =>
    terms.every((term) => isAbout({ term, owner: pod }, other, cluster));
  const wanted = cluster.pods.filter(isWanted);
  const isNear = terms.every(({ topologyKey }) =>
    wanted.some((other) => isTogether(topologyKey, nodeOf(other, cluster), node)),
  );
  // "If no other Pod matches, and the Pod matches its own terms, it may be the first."
  const isAnywhere = wanted.some((other) =>
    terms.some(({ topologyKey }) => nodeOf(other, cluster)?.labels?.[topologyKey] !== undefined),
  );
  return isNear || (!isAnywhere && isWanted(pod));
}

const violatesOwnAntiAffinity = (pod: Candidate, node: HandNode, cluster: Cluster): boolean =>
  termsOf(pod, 'podAntiAffinity').some((term) =>
    cluster.pods.some(
      (other) =>
        isTogether(term.topologyKey, nodeOf(other, cluster), node) &&
        isAbout({ term, owner: pod }, other, cluster),
    ),
  );

const violatesOthersAntiAffinity = (pod: Candidate, node: HandNode, cluster: Cluster): boolean =>
  cluster.pods.some((other) =>
    termsOf(other, 'podAntiAffinity').some(
      (term) =>
        isTogether(term.topologyKey, nodeOf(other, cluster), node) &&
        isAbout({ term, owner: other }, pod, cluster),
    ),
  );

function isSpread(
  pod: Candidate,
  node: HandNode,
  {
    cluster,
    rule,
    all,
  }: {
    readonly cluster: Cluster;
    readonly rule: SpreadConstraint;
    readonly all: readonly SpreadConstraint[];
  },
): boolean {
  const domain = node.labels?.[rule.topologyKey];
  if (domain === undefined) return false;
  const eligible = cluster.nodes.filter(
    (candidate) =>
      all.every(({ topologyKey }) => candidate.labels?.[topologyKey] !== undefined) &&
      (rule.nodeAffinityPolicy === 'Ignore' || isSelected(pod, candidate)) &&
      (rule.nodeTaintsPolicy !== 'Honor' || isTolerated(pod, candidate)),
  );
  const matches = ({ labels }: Candidate): boolean =>
    isChosen(rule.labelSelector, labels) &&
    (rule.matchLabelKeys ?? []).every(
      (key) => pod.labels?.[key] === undefined || pod.labels[key] === labels?.[key],
    );
  const countIn = (value: string | undefined): number =>
    cluster.pods.filter(
      (other) =>
        other.leaving !== true &&
        namespaceOf(other) === namespaceOf(pod) &&
        matches(other) &&
        eligible.some(
          ({ name, labels }) => name === other.on && labels?.[rule.topologyKey] === value,
        ),
    ).length;
  const domains = new Set(eligible.map(({ labels }) => labels?.[rule.topologyKey]));
  const least = domains.size < (rule.minDomains ?? 1) ? 0 : Math.min(...[...domains].map(countIn));
  return countIn(domain) + (matches(pod) ? 1 : 0) - least <= rule.maxSkew;
}
