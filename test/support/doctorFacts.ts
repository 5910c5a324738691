import type { Basics, Facts, Part, PodFact, Work } from '../../cli/src/doctor/facts.ts';
import type { Grant, Subject } from '../../cli/src/doctor/rbac.ts';
import type { QuotaObject, RoleObject } from '../../common/schema/mezzoKinds.ts';

// Builders for the facts of `mezzo doctor`. The team `shop` has a namespace, a role and a limit.

export const NOW_MS = Date.parse('2026-03-01T00:00:00Z');
export const OPERATOR: Subject = { kind: 'ServiceAccount', namespace: 'home', name: 'operator' };
export const SHOP = { name: 'shop', labels: { 'mezzo.dev/admit': 'true' } };

/** `permission` is `VERB RESOURCE GROUP`. */
export function grant(subject: Subject, permission: string, namespace?: string): Grant {
  const [verb = '', resource = '', group = ''] = permission.split(' ');
  return {
    binding: 'binding',
    namespace,
    subject,
    rules: [{ verbs: [verb], resources: [resource], apiGroups: [group] }],
  };
}

export const role = (spec: object = {}, conditions: readonly object[] = []) =>
  ({
    metadata: { name: 'shop' },
    spec: { path: 'shop', namespaces: ['shop'], ...spec },
    status: { conditions },
  }) as RoleObject;

export const quota = (spec: object = {}, conditions: readonly object[] = []) =>
  ({
    metadata: { name: 'shop' },
    spec: { role: 'shop', limits: { cpus: '8' }, ...spec },
    status: { conditions },
  }) as unknown as QuotaObject;

export const part = (component: string, more: Partial<Part> = {}): Part => ({
  component,
  reference: `deployment/${component}`,
  wanted: 1,
  ready: 1,
  flags: [],
  ports: [],
  ...more,
});

export const pod = (more: Partial<PodFact> = {}): PodFact => ({
  namespace: 'shop',
  name: 'web-1',
  title: 'Deployment shop/web',
  node: 'node-1',
  stateSign: undefined,
  isSystem: false,
  isTask: false,
  hasController: true,
  isGated: false,
  namesLowerTier: false,
  isPreemptible: true,
  ...more,
});

export const work = (more: Partial<Work> = {}): Work => ({
  title: 'Deployment shop/web',
  kind: 'PodSet',
  namespace: 'shop',
  roles: ['shop'],
  conditions: [],
  ...more,
});

const release = { namespace: 'home', name: 'blue', account: 'operator' };

export const HEALTHY: Basics & Facts = {
  nowMs: NOW_MS,
  commandVersion: '1.0.0',
  release,
  releases: [release],
  leaders: ['home'],
  statuses: 'current',
  health: {
    version: '1.0.0',
    leader: '',
    watches: { pods: 5 },
    drifts: { count: 0 },
    unreadable: { Role: 0 },
    quarantineSeconds: 0,
    selfChecks: { gate: 'gated', certificates: { webhook: NOW_MS + 15 * 86_400_000 } },
  },
  crds: [{ name: 'roles.mezzo.dev', isInstalled: true, lacks: [] }],
  parts: [part('operator')],
  listed: {
    contents: {
      crds: ['roles.mezzo.dev'],
      gate: 'blue-gate',
      policies: ['blue-pod-rules', 'blue-jobs'],
    },
  },
  gates: [{ name: 'blue-gate', isComplete: true }],
  policies: 'pod-rules bindings evictions jobs'
    .split(' ')
    .map((name) => ({ name: `blue-${name}`, isComplete: true })),
  grants: [
    grant(OPERATOR, 'update leases coordination.k8s.io', 'home'),
    grant(OPERATOR, 'create pods', 'shop'),
    grant(OPERATOR, 'create pods', 'default'),
  ],
  namespaces: [SHOP, { name: 'default' }, { name: 'other' }, { name: 'home' }],
  templates: [],
  pods: [pod()],
  taskUse: [],
  cpuScalers: [],
  refusedBorrowers: [],
  roles: [role()],
  quotas: [quota()],
  pools: [],
  budgets: [],
  emptyOwners: [],
  abandoned: [],
  autoscalers: { items: [] },
  work: [],
  outsideQueues: [],
  suspended: [],
  ignoredSettings: [],
  agents: [],
};
