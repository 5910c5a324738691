import { shortHash } from '../../../../../common/model/hash.ts';
import type { TaskGroup } from '../../../../../common/model/job.ts';
import { parseJobKey } from '../../../../../common/model/keys.ts';
import { selects } from '../../../../../common/model/labelSelector.ts';
import { LABEL, PLACEHOLDER_LABEL } from '../../../../../common/model/labels.ts';
import type { LabelSelector, PodTerm } from '../../../../../common/model/podPlacement.ts';
import { POOL_ATTRIBUTE } from '../../../../../common/model/pools.ts';
import { add } from '../../../../../common/model/resources.ts';
import { ANY_DEVICE } from '../../../../../common/model/taints.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { POD_SETS, type PoolObject } from '../../../../../common/schema/mezzoKinds.ts';
import { groupPlacement } from '../../../placement/groupPlacement.ts';
import { HOSTNAME_LABEL, labelFor, newNodeTerms } from '../../../placement/nodeTerms.ts';
import {
  containerResources,
  RESTRICTED_CONTAINER,
  RESTRICTED_POD,
} from '../../../tasks/buildTaskPod.ts';
import { withDeviceTolerations } from '../../../tasks/deviceTolerations.ts';
import type { NodeDemand } from '../decideNodeDemand.ts';
import { poolTerms } from './poolTerms.ts';

/** No scheduler has this name, so a placeholder is never bound. The chart's admission policy requires it. */
const NO_SCHEDULER = 'mezzo-placeholder';
/** The annotation that holds the key of a placeholder's workload or framework. */
export const PLACEHOLDER_FOR = 'mezzo.dev/placeholder-for';
/**
 * This label expresses the rule "at most N tasks per topology domain". Anti-affinity alone allows
 * only one Pod per domain. So the label splits the placeholders into N sets, called *lanes*, and
 * anti-affinity applies only between placeholders of the same lane.
 */
const LANE_LABEL = 'mezzo.dev/placeholder-lane';

export interface PlaceholderSettings {
  readonly namespace: string;
  readonly priorityClass: string;
  /** It is never pulled, but a cluster's admission policies may check its name. */
  readonly image: string;
  readonly maxPods: number;
  /**
   * True if placeholders only show the Pods that Mezzo's gate hides. Nobody has then said that the
   * cluster has an autoscaler, so no decision may count on a new node.
   */
  readonly isManagedOnly?: boolean | undefined;
}

/** True if an administrator has turned placeholders on for all work, and so promises new nodes. */
export const canGrow = (
  settings: Pick<PlaceholderSettings, 'isManagedOnly'> | undefined,
): boolean => settings !== undefined && !settings.isManagedOnly;

const ownerLabel = (key: string): string => shortHash(key, 10);

/** Returns the kubectl command that shows the autoscaler's events on a workload's placeholders. */
export const describeCommand = (key: string, { namespace }: PlaceholderSettings): string =>
  `kubectl describe pod -n ${namespace} -l ${PLACEHOLDER_LABEL}=${ownerLabel(key)} --show-events`;

export const isPlaceholder = ({ spec }: Pod): boolean => spec.schedulerName === NO_SCHEDULER;

/**
 * Builds the placeholder Pods for all demands. A Pod's name is derived from its workload, its
 * requirements and an index, so a new leader computes the same names and keeps the existing Pods.
 * The task's labels are not copied, because a Service could then select the placeholder.
 */
export function placeholderPods(
  demands: readonly NodeDemand[],
  settings: PlaceholderSettings,
  pools: readonly PoolObject[],
): readonly Pod[] {
  const counts = new Map<string, number>();
  return demands.flatMap((demand) => {
    const { jobKey } = demand.group;
    const owner = ownerLabel(jobKey);
    const terms = nodeTermsOf(demand, pools);
    if (terms.length === 0) return [];
    const spec = withDeviceTolerations({
      ...baseSpec(demand, settings),
      ...placementSpec(demand, terms, { matchLabels: { [PLACEHOLDER_LABEL]: owner } }),
    });
    const lanes = lanesOf(demand.group);
    const prefix = `placeholder-${owner}-${shortHash(JSON.stringify([spec, lanes]), 6)}`;
    const first = counts.get(prefix) ?? 0;
    counts.set(prefix, first + demand.count);
    return Array.from(
      { length: demand.count },
      (_, index): Pod => ({
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: {
          name: `${prefix}-${String(first + index).padStart(4, '0')}`,
          namespace: settings.namespace,
          labels: { [PLACEHOLDER_LABEL]: owner, [LANE_LABEL]: String((first + index) % lanes) },
          annotations: { [PLACEHOLDER_FOR]: jobKey },
        },
        spec,
      }),
    );
  });
}

/** Returns the node affinity. Karpenter tries terms in order, so the preferred pool is first. */
function nodeTermsOf({ group, pools, excluded = [] }: NodeDemand, objects: readonly PoolObject[]) {
  const own = newNodeTerms(group);
  const anyPool = [[]];
  return (pools ? poolTerms(objects, pools) : anyPool).flatMap((ofPool) =>
    own.map((term) => ({ matchExpressions: [...term, ...ofPool, ...excluded] })),
  );
}

/**
 * Returns the node labels of which all members of a gang need the same value. One may be the label
 * that divides a Pool, if the gang can only get a pool whose value no node has yet (`otherValues`).
 */
function gangLabels({ group: { gang }, pools = [] }: NodeDemand): readonly string[] {
  if (gang === undefined) return [];
  const ofPool = gang.choosesPool && pools.length === 1 ? pools[0]?.otherValues?.key : undefined;
  return [gang.topologyKey, ofPool].flatMap((key) =>
    key === undefined || key === POOL_ATTRIBUTE ? [] : labelFor(key),
  );
}

function baseSpec(
  { group, overhead = {} }: NodeDemand,
  { image, priorityClass }: PlaceholderSettings,
): Pod['spec'] {
  return {
    ...RESTRICTED_POD,
    schedulerName: NO_SCHEDULER,
    priorityClassName: priorityClass,
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        name: 'placeholder',
        image,
        resources: containerResources(add(group.resources, overhead), {}),
        securityContext: RESTRICTED_CONTAINER,
      },
    ],
  };
}

/** Returns the group's limits of the form "at most `limit` tasks per value of this node label". */
const domainLimits = ({ constraints, placement }: TaskGroup) => [
  ...constraints
    .filter(({ operator, attribute }) => operator === 'MaxPerValue' && attribute !== POOL_ATTRIBUTE)
    .map(({ attribute, limit = 1 }) => ({ topologyKey: labelFor(attribute), limit })),
  // Express host ports as "one task per node". The placeholder cannot have the ports themselves,
  // because Pod Security may forbid them in Mezzo's namespace.
  ...(placement?.hostPorts.length ? [{ topologyKey: HOSTNAME_LABEL, limit: 1 }] : []),
];

/** A group can have several limits per domain, but only one number of lanes: the lowest above 1. */
function lanesOf(group: TaskGroup): number {
  const limits = domainLimits(group)
    .map(({ limit }) => limit)
    .filter((limit) => limit > 1);
  return limits.length === 0 ? 1 : Math.min(...limits);
}

const copied = ({ selector, ...term }: PodTerm) => ({ ...term, labelSelector: selector });
const required = <Rule>(rule: Rule) => ({ requiredDuringSchedulingIgnoredDuringExecution: rule });

/**
 * Copies a task's placement rules to its placeholder. A rule may select the tasks of its own task
 * group. The copy of such a rule selects the workload's other placeholders (`peers`). A Pod
 * affinity stays as it is once the workload has live tasks, so that new nodes come beside those.
 */
function placementSpec(
  demand: NodeDemand,
  nodeSelectorTerms: ReturnType<typeof nodeTermsOf>,
  peers: LabelSelector,
): Partial<Pod['spec']> {
  const { group, excluded = [], hasLiveTasks } = demand;
  const { labels, tolerations, podAffinity, podAntiAffinity, spread } = groupPlacement(group);
  const selectsOwn = ({ selector }: Pick<PodTerm, 'selector'>): boolean =>
    selects(selector, labels);
  const amongPeers = ({ topologyKey }: Pick<PodTerm, 'topologyKey'>) => ({
    topologyKey,
    labelSelector: peers,
  });
  return {
    // `ANY_DEVICE` is a toleration for offers, and is not valid in a Pod.
    tolerations: tolerations.filter(({ key }) => key !== ANY_DEVICE.key),
    topologySpreadConstraints: spread.filter(selectsOwn).map((rule) => ({
      ...amongPeers(rule),
      maxSkew: rule.maxSkew,
      ...(excluded.length === 0 && { minDomains: rule.minDomains }),
      whenUnsatisfiable: 'DoNotSchedule',
    })),
    affinity: {
      ...(nodeSelectorTerms.every((term) => term.matchExpressions.length > 0) && {
        nodeAffinity: required({ nodeSelectorTerms }),
      }),
      podAffinity: required([
        ...podAffinity.map((term) =>
          selectsOwn(term) && !hasLiveTasks ? amongPeers(term) : copied(term),
        ),
        ...gangLabels(demand).map((topologyKey) => amongPeers({ topologyKey })),
      ]),
      podAntiAffinity: required([
        ...podAntiAffinity.map(copied),
        ...podAntiAffinity.filter(selectsOwn).map(amongPeers),
        ...limitTerms(group, peers),
      ]),
    },
  } as Partial<Pod['spec']>;
}

/**
 * Turns the rules "at most N tasks per topology domain" into anti-affinity terms. A rule whose N is
 * above the number of lanes gets no term. For each other rule, one term selects the workload's
 * other placeholders (`peers`). If N is 1 or the domain is a node, a second term selects the
 * workload's running tasks.
 */
function limitTerms(group: TaskGroup, peers: LabelSelector): readonly object[] {
  const { kind, namespace } = parseJobKey(group.jobKey);
  const matchLabels =
    kind === POD_SETS.kind ? group.placement?.labels : { [LABEL.jobUid]: group.jobUid };
  return domainLimits(group)
    .filter(({ limit }) => limit <= lanesOf(group))
    .flatMap(({ topologyKey, limit }) => [
      { topologyKey, labelSelector: peers, ...(limit > 1 && { matchLabelKeys: [LANE_LABEL] }) },
      ...(limit === 1 || topologyKey === HOSTNAME_LABEL
        ? [{ topologyKey, labelSelector: { matchLabels }, namespaces: [namespace] }]
        : []),
    ]);
}
