import { groupBy } from '../../../../common/model/groupBy.ts';
import { type Check, check, shellWord } from '../check.ts';
import type { Facts, ResourceQuota } from '../facts.ts';
import { limitedTenants, type Tenant, tenantsOf } from '../tenants.ts';

const SYSTEM_CLASSES = ['system-cluster-critical', 'system-node-critical'];

type QuotaSpec = NonNullable<ResourceQuota['spec']>;

/** Returns the names of the admitted namespaces whose ResourceQuotas fail a test. */
function unguarded(
  tenants: readonly Tenant[],
  quotas: Facts['resourceQuotas'],
  isGuarded: (specs: readonly QuotaSpec[]) => boolean,
): readonly string[] {
  const byNamespace = groupBy(quotas, ({ metadata }) => metadata.namespace ?? '');
  return tenants
    .filter(
      ({ name, isAdmitted }) =>
        isAdmitted && !isGuarded(byNamespace.get(name)?.map(({ spec = {} }) => spec) ?? []),
    )
    .map(({ name }) => name);
}

const forbidsDaemonSets = ({ hard }: QuotaSpec): boolean => hard?.['count/daemonsets.apps'] === '0';

const hasCeiling = ({ hard = {}, scopes, scopeSelector }: QuotaSpec): boolean =>
  !scopes &&
  !scopeSelector &&
  Object.keys(hard).some((name) => /^(cpu|memory)$|^(requests|limits)\.(?!storage$)/.test(name));

const forbidsClass = ({ hard, scopes, scopeSelector }: QuotaSpec, name: string): boolean =>
  (hard?.['pods'] ?? hard?.['count/pods']) === '0' &&
  !scopes &&
  (scopeSelector?.matchExpressions ?? []).every(
    ({ scopeName, operator, values = [] }) =>
      scopeName === 'PriorityClass' &&
      values.includes(name) === (operator === 'In' || operator === 'DoesNotExist'),
  );

const NO_SYSTEM_CLASSES = JSON.stringify({
  apiVersion: 'v1',
  kind: 'ResourceQuota',
  metadata: { name: 'no-system-priority' },
  spec: {
    hard: { pods: '0' },
    scopeSelector: {
      matchExpressions: [{ scopeName: 'PriorityClass', operator: 'In', values: SYSTEM_CLASSES }],
    },
  },
});

/** The gaps that only a ResourceQuota of Kubernetes closes. */
export const RESOURCE_QUOTA_CHECKS: readonly Check[] = [
  check({
    name: 'DaemonSetsAllowed',
    severity: 'advice',
    problem: "A DaemonSet can exceed its role's limit.",
    remedy: 'Give the namespace a ResourceQuota with `count/daemonsets.apps: 0`.',
    needs: ['namespaces', 'roles', 'quotas', 'resourceQuotas'],
    find: (facts) =>
      unguarded(limitedTenants(facts), facts.resourceQuotas, (specs) =>
        specs.some(forbidsDaemonSets),
      ).map((where) => ({
        where,
        command: `kubectl create quota no-daemonsets -n ${where} --hard=count/daemonsets.apps=0`,
      })),
  }),
  check({
    name: 'NoCeiling',
    severity: 'advice',
    problem: "A PodDisruptionBudget can keep Pods above their role's limit.",
    remedy:
      "Give the namespace a ResourceQuota for its requests. Set it above the role's limit, because pending Pods count in a ResourceQuota too.",
    needs: ['namespaces', 'roles', 'quotas', 'resourceQuotas'],
    find: (facts) =>
      unguarded(limitedTenants(facts), facts.resourceQuotas, (specs) => specs.some(hasCeiling)).map(
        (where) => ({ where }),
      ),
  }),
  check({
    name: 'SystemPriority',
    severity: 'advice',
    problem: 'A Pod with a `system-*` priority class can preempt other teams.',
    remedy: 'Give the namespace a ResourceQuota of 0 Pods for these classes.',
    needs: ['namespaces', 'roles', 'resourceQuotas'],
    find: (facts) =>
      unguarded(tenantsOf(facts), facts.resourceQuotas, (specs) =>
        SYSTEM_CLASSES.every((name) => specs.some((spec) => forbidsClass(spec, name))),
      ).map((where) => ({
        where,
        command: `echo ${shellWord(NO_SYSTEM_CLASSES)} | kubectl apply -n ${where} -f -`,
      })),
  }),
];
