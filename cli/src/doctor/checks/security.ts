import { isWithin } from '../../../../common/model/rolePaths.ts';
import { decideAccess, tenancyOf } from '../../../../common/schema/roleAccess.ts';
import { type Case, type Check, check, inRelease, upgradeCommand } from '../check.ts';
import type { Basics, Facts, Part } from '../facts.ts';
import { allows, type Grant, grantsOfUsers, type Request, subjectTitle } from '../rbac.ts';
import { createPodsIn, limitedTenants, operatorMay, rolesByPath, tenantsOf } from '../tenants.ts';

const WRITE = ['create', 'update', 'patch'];

type UserFacts = Basics & Pick<Facts, 'grants' | 'namespaces' | 'roles'>;

/** Returns a case for each user whose grant allows one of the requests. */
function usersWhoMay(
  facts: UserFacts,
  requests: (grant: Grant) => readonly Request[],
): readonly Case[] {
  const withRole = tenantsOf(facts).flatMap(({ name, given }) => (given.length > 0 ? name : []));
  return grantsOfUsers(facts.grants, new Set(withRole))
    .filter((grant) => requests(grant).some((request) => allows(grant, request)))
    .map(({ subject, binding, namespace }) => ({
      where: subjectTitle(subject),
      detail: namespace
        ? `by the RoleBinding ${namespace}/${binding}`
        : `by the ClusterRoleBinding ${binding}`,
    }));
}

const UNBIND =
  "Remove them from the binding. If they are administrators, bind them to the release's ClusterRole whose name ends in `-platform-editor`.";

/** An operator outside the cluster has no Deployment, and so is no part. */
const isPlain = ({ component, flags, ports }: Part): boolean =>
  component === 'operator' && ports.includes('http') && !flags.includes('--tls-dir');

/** The table in SECURITY.md names these checks. */
export const SECURITY_CHECKS: readonly Check[] = [
  check({
    name: 'PolicyMissing',
    severity: 'serious',
    problem:
      "Admission policies of the chart, or their bindings, are missing. They keep users from forging tasks and admissions, and confine the operator's account.",
    remedy: 'Upgrade the release, with `admissionPolicy.enabled=true`.',
    needs: ['listed', 'policies'],
    find({ listed, policies, release }) {
      const complete = new Set(
        policies.flatMap(({ name, isComplete }) => (isComplete ? name : [])),
      );
      return (listed.contents?.policies ?? [])
        .filter((name) => !complete.has(name))
        .map((where) => ({ where, command: upgradeCommand(release) }));
    },
  }),
  check({
    name: 'PoliciesLapsed',
    severity: 'serious',
    problem:
      "The operator's account may not update its Lease, so the gate and the policies for ordinary Pods no longer apply.",
    remedy:
      "Upgrade the release, which restores the operator's RoleBinding. If its namespace is gone, install it again under the same name.",
    needs: ['grants'],
    find(facts) {
      const { release } = facts;
      const renew = {
        verbs: ['update'],
        group: 'coordination.k8s.io',
        resource: 'leases',
        namespace: release.namespace,
      };
      return inRelease(release, !operatorMay(facts)(renew), upgradeCommand(release));
    },
  }),
  check({
    name: 'OperatorNamespaceWritable',
    severity: 'warning',
    problem:
      "Users may write Pods or RoleBindings in Mezzo's namespace. That lets them act as the operator, or turn its policies off.",
    remedy: UNBIND,
    needs: ['grants', 'namespaces', 'roles'],
    find(facts) {
      const { namespace } = facts.release;
      const requests = [
        { verbs: WRITE, group: '', resource: 'pods', namespace },
        { verbs: WRITE, group: 'batch', resource: 'jobs', namespace },
        ...['deployments', 'daemonsets', 'statefulsets'].map((resource) => ({
          verbs: WRITE,
          group: 'apps',
          resource,
          namespace,
        })),
        {
          verbs: [...WRITE, 'delete'],
          group: 'rbac.authorization.k8s.io',
          resource: 'rolebindings',
          namespace,
        },
      ];
      return usersWhoMay(facts, () => requests);
    },
  }),
  check({
    name: 'NamespacesWritable',
    severity: 'warning',
    problem:
      'Users may change a Namespace, and so choose its role, whether its Pods are gated, and which of them can be reclaimed.',
    remedy: UNBIND,
    needs: ['grants', 'namespaces', 'roles'],
    // A RoleBinding can give this permission for its own Namespace.
    find: (facts) =>
      usersWhoMay(facts, ({ namespace }) => [
        { verbs: ['update', 'patch'], group: '', resource: 'namespaces', namespace },
      ]),
  }),
  check({
    name: 'NoTls',
    severity: 'advice',
    problem:
      "The cluster has frameworks, and the operator's plain port lets them send their tokens unencrypted.",
    remedy:
      "Let the frameworks call the port `service.httpsPort`, with `ca.crt` of the release's ConfigMap whose name ends in `-ca`. Then set `tls.plainPort: false`.",
    needs: ['parts', 'work'],
    find: ({ parts, work, release }) =>
      inRelease(release, work.some(({ kind }) => kind === 'Framework') && parts.some(isPlain)),
  }),
  check({
    name: 'AllNamespaces',
    severity: 'advice',
    problem: 'The operator may create Pods in namespaces that have no role.',
    remedy: 'List the namespaces that use Mezzo in `operator.watchNamespaces`.',
    needs: ['parts', 'grants', 'namespaces', 'roles'],
    find: (facts) =>
      facts.parts.length > 0 && operatorMay(facts)(createPodsIn())
        ? tenantsOf(facts).flatMap(({ name, given }) => (given.length === 0 ? { where: name } : []))
        : [],
  }),
  check({
    name: 'NotAdmitted',
    severity: 'advice',
    problem:
      'Namespaces have a role, but are not managed, so no fair share or limit holds back their Pods.',
    remedy:
      'Run `mezzo doctor --admit NAMESPACE`, and then label the namespace `mezzo.dev/admit=true`.',
    needs: ['namespaces', 'roles', 'quotas', 'pods'],
    find(facts) {
      const withGuests = new Set(
        facts.pods.flatMap(({ namespace, isTask, isSystem }) =>
          isTask || isSystem ? [] : namespace,
        ),
      );
      const limited = new Set(limitedTenants(facts).map(({ name }) => name));
      // A namespace that names a role without a limit is counted on purpose.
      return tenantsOf(facts)
        .filter(
          ({ name, given, isAdmitted }) => !isAdmitted && given.length > 0 && withGuests.has(name),
        )
        .filter(({ name, named }) => named === undefined || limited.has(name))
        .map(({ name }) => ({ where: name, command: `mezzo doctor --admit ${name}` }));
    },
  }),
  check({
    name: 'GateFailsOpen',
    severity: 'advice',
    problem:
      'While the operator is down, Pods start regardless of limits. It checks them when it is back, and evicts those above a limit.',
    remedy: 'Set `guests.releaseAfterSeconds: never` if limits matter more than availability.',
    needs: ['parts', 'namespaces', 'roles', 'quotas'],
    find: (facts) =>
      facts.parts.some(({ component }) => component === 'watchdog')
        ? limitedTenants(facts).flatMap(({ name, isAdmitted }) =>
            isAdmitted ? { where: name } : [],
          )
        : [],
  }),
  check({
    name: 'StageNamespaces',
    severity: 'advice',
    problem:
      'Users can create stages, whose namespaces get no NetworkPolicy or ResourceQuota from Mezzo.',
    remedy: 'Set `stages.createNamespaces: false` to allow stages only in existing namespaces.',
    needs: ['grants', 'namespaces', 'roles'],
    find: (facts) =>
      operatorMay(facts)({ verbs: ['create'], group: '', resource: 'namespaces' })
        ? usersWhoMay(facts, () => [{ verbs: ['create'], group: 'mezzo.dev', resource: 'stages' }])
        : [],
  }),
  check({
    name: 'OpenRole',
    severity: 'advice',
    problem:
      'Roles were given to no namespace, so every Stage and every namespace without a role can use them.',
    remedy: 'Set `spec.namespaces` of the Role, or give the role to a namespace.',
    needs: ['namespaces', 'roles'],
    find({ namespaces, roles }) {
      const tenancy = tenancyOf(
        rolesByPath(roles),
        namespaces.map((metadata) => ({ metadata })),
      );
      // No namespace has the empty name, so it has no role.
      return roles.flatMap(({ spec: { path } }) =>
        path !== '*' && decideAccess(tenancy, '', path) === 'open' ? { where: path } : [],
      );
    },
  }),
  check({
    name: 'ProductionUnbounded',
    severity: 'advice',
    problem:
      'Roles forbid the tier production, but frameworks and Pods that avoid the gate can still count as production.',
    remedy: "Give the role's Quota a limit of 0 for that tier in `spec.tierLimits`.",
    needs: ['roles', 'quotas'],
    find({ roles, quotas }) {
      const bounds = quotas.filter(({ spec }) =>
        spec.tierLimits?.some(({ tier }) => tier === 'production'),
      );
      return roles
        .filter(({ spec }) => spec.tiers?.includes('production') === false)
        .filter(({ spec }) => !bounds.some((quota) => isWithin(spec.path, quota.spec.role)))
        .map(({ spec }) => ({ where: spec.path }));
    },
  }),
];
