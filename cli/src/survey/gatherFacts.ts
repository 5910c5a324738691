import { isBlockingPod } from '../../../common/model/blockingPod.ts';
import { GUEST_SETTING } from '../../../common/model/guest.ts';
import { PLACEHOLDER_LABEL } from '../../../common/model/labels.ts';
import { sumOf } from '../../../common/model/resources.ts';
import { namedRoleOf } from '../../../common/schema/givenRoles.ts';
import { NAMESPACES, NODES, PODS, RESOURCE_QUOTAS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  CRON_JOBS,
  FRAMEWORKS,
  POOLS,
  QUOTAS,
  type QuotaObject,
  ROLES,
  type RoleObject,
  SERVICE_JOBS,
} from '../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../common/schema/quantity.ts';
import { isProtectedStateful } from '../../../common/schema/stateSigns.ts';
import type { Inventory, Kind, ListScope } from '../inventory/inventory.ts';
import { LIVE_PODS, podRecordOf } from '../inventory/podRecord.ts';
import type {
  ClusterFacts,
  NamespaceRecord,
  NodeRecord,
  PlanFacts,
  ResourceQuotaRecord,
  SurveyedPod,
  SurveyFacts,
} from './facts.ts';

type Question = Pick<ClusterFacts, 'groupBy' | 'only'>;
type AnyObject = Pick<Pod, 'metadata'>;
type Amounts = { readonly [name: string]: string };

interface PodMetrics extends AnyObject {
  readonly containers?: readonly { readonly usage?: Amounts }[] | null;
}

interface ResourceQuota extends AnyObject {
  readonly spec?: {
    readonly hard?: Amounts;
    readonly scopes?: readonly string[];
    readonly scopeSelector?: { readonly matchExpressions?: readonly object[] };
  };
}

const POD_METRICS: Kind = {
  group: 'metrics.k8s.io',
  version: 'v1beta1',
  plural: 'pods',
  namespaced: true,
};
const CONTROL_PLANE = /^node-role\.kubernetes\.io\/(control-plane|master)$/;

function surveyedPod(pod: Pod): SurveyedPod | undefined {
  const record = podRecordOf(pod);
  const { labels = {}, annotations = {} } = pod.metadata;
  // Blocking Pods and placeholders are no work of their own: they stand for work that waits.
  if (record === undefined || isBlockingPod(pod) || PLACEHOLDER_LABEL in labels) return undefined;
  const setting = (key: string) => labels[key] ?? annotations[key];
  return {
    ...record,
    isMezzo: labels['app.kubernetes.io/part-of'] === 'mezzo',
    usesMezzo:
      setting(GUEST_SETTING.role) !== undefined || setting(GUEST_SETTING.tier) === 'revocable',
    isProtectable: isProtectedStateful(pod, true),
    hasDeviceClaims: Boolean(pod.spec.resourceClaims?.length),
    nodeLabels: nodeLabelsOf(pod),
  };
}

function nodeLabelsOf({ spec: { nodeSelector = {}, affinity } }: Pod): readonly string[] {
  const required = affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
  const expressions = required?.nodeSelectorTerms?.flatMap((term) => term.matchExpressions ?? []);
  return [...Object.keys(nodeSelector), ...(expressions ?? []).map(({ key }) => key)];
}

const namespaceRecord = ({ metadata }: AnyObject): NamespaceRecord => ({
  name: metadata.name,
  labels: metadata.labels ?? {},
  role: namedRoleOf({ metadata }),
  isDeleted: metadata.deletionTimestamp !== undefined,
});

const nodeRecord = ({ metadata, spec = {}, status = {} }: Node): NodeRecord => ({
  name: metadata.name,
  labels: metadata.labels ?? {},
  allocatable: parseResources(status.allocatable),
  isOpen:
    status.conditions?.find(({ type }) => type === 'Ready')?.status === 'True' &&
    spec.unschedulable !== true &&
    !spec.taints?.some(
      ({ key, effect }) => CONTROL_PLANE.test(key) && effect !== 'PreferNoSchedule',
    ),
});

function usageRecord({ metadata, containers }: PodMetrics) {
  if (!containers?.length) return undefined;
  const used = sumOf(containers.map(({ usage }) => parseResources(usage)));
  return [`${metadata.namespace}/${metadata.name}`, used] as const;
}

const resourceQuotaRecord = ({ metadata, spec = {} }: ResourceQuota): ResourceQuotaRecord => ({
  namespace: metadata.namespace ?? '',
  name: metadata.name,
  hard: spec.hard ?? {},
  isScoped: Boolean(spec.scopes?.length || spec.scopeSelector?.matchExpressions?.length),
});

const scopeOf = ({ only }: Question): ListScope => (only === undefined ? {} : { namespace: only });

async function gatherCluster(inventory: Inventory, question: Question): Promise<ClusterFacts> {
  // The first call runs alone, so that a login plugin asks the user only once.
  const namespaces = await inventory.list(NAMESPACES, namespaceRecord);
  const [nodes, pods, roles] = await Promise.all([
    inventory.list(NODES, nodeRecord),
    inventory.list(PODS, surveyedPod, { ...LIVE_PODS, ...scopeOf(question) }),
    inventory.list(ROLES, ({ metadata: { name }, spec }: RoleObject) => ({
      name,
      path: spec.path,
      namespaces: spec.namespaces,
    })),
  ]);
  return { ...question, namespaces, nodes, pods, roles };
}

export async function gatherSurvey(inventory: Inventory, question: Question): Promise<SurveyFacts> {
  const cluster = await gatherCluster(inventory, question);
  return { ...cluster, usage: await inventory.list(POD_METRICS, usageRecord, scopeOf(question)) };
}

export async function gatherPlan(inventory: Inventory, question: Question): Promise<PlanFacts> {
  const cluster = await gatherCluster(inventory, question);
  const scope = scopeOf(question);
  const [pools, resourceQuotas, quotas, ...jobs] = await Promise.all([
    inventory.list(POOLS, ({ metadata }: AnyObject) => metadata.name),
    inventory.list(RESOURCE_QUOTAS, resourceQuotaRecord, scope),
    inventory.list(QUOTAS, ({ metadata: { name }, spec }: QuotaObject) => ({
      name,
      path: spec.role,
    })),
    ...[SERVICE_JOBS, ADHOC_JOBS, CRON_JOBS, FRAMEWORKS].map((kind) =>
      inventory.list(kind, ({ metadata }: AnyObject) => metadata.namespace, scope),
    ),
  ]);
  return { ...cluster, pools, resourceQuotas, quotas, jobs };
}
