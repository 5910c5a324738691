// Checks the role, the tier and the other settings that a guest asks for. A guest with a fault
// keeps its gate, and the fault's message tells its author what to correct.

import { shortList } from '../../../../common/explain/phrases.ts';
import { GUEST_SETTING, type Guest, NAMESPACE_ROLE } from '../../../../common/model/guest.ts';
import { type RolePath, rolePath } from '../../../../common/model/ids.ts';
import type { Tier } from '../../../../common/model/job.ts';
import { ok, type Result, refuse } from '../../../../common/model/result.ts';
import { findRole, givenRoles } from '../../../../common/schema/givenRoles.ts';
import { controllerOf } from '../../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { whyTooManyResources } from '../../../../common/schema/podRequests.ts';
import { decideAccess, roleOfNamespace } from '../../../../common/schema/roleAccess.ts';
import { namespaceFault, tierFault } from '../../capacity/rolePermissions.ts';
import { DEFAULT_ROLE } from '../../capacity/roleTable.ts';
import { hasAdmissionGate } from '../../tasks/admittedAs.ts';
import {
  borrowingObstacleOf,
  describeObstacle,
  requestsLentCpu,
} from '../../tasks/borrowerShape.ts';
import { isClosed, type PayerFacts } from './payer.ts';
import type { Settings } from './settings.ts';

type Fault = NonNullable<Guest['fault']>;

/**
 * If the role has closed to the namespace, the refusal names it as `closed`. The Pod may then still
 * run there under an allowance, which lets earlier work keep its size.
 */
export type RoleVerdict = Result<RolePath, Fault & { readonly closed?: RolePath }>;

/** Finds the role that a Pod or its namespace names, by its path or by its form in a label. */
export function decideRole(
  named: { readonly name: string; readonly by: 'Pod' | 'namespace'; readonly key?: string },
  payers: PayerFacts,
): RoleVerdict {
  const { tenancy, namespace } = payers;
  const { roles } = tenancy;
  const name = rolePath(named.name);
  // A namespace may always name the default role. A Pod may not if its namespace has a role, or it
  // could escape that role's limit.
  if (named.by === 'namespace' && name === DEFAULT_ROLE) return ok(name);
  const path = findRole(roles, name);
  const namesDefault = (path ?? name) === DEFAULT_ROLE;
  if (namesDefault && decideAccess(tenancy, namespace, DEFAULT_ROLE) === 'closed') {
    const own = tenancy.named.get(namespace);
    const given = new Set([
      roleOfNamespace(roles, namespace, own),
      ...givenRoles(roles, namespace, own),
    ]);
    const message = `role \`*\` may not be used from namespace ${namespace}, which has its own roles: ${shortList([...given])}; name one of them in ${GUEST_SETTING.role}`;
    return refuse({ reason: 'NamespaceNotAllowed', message });
  }
  if (path === undefined) {
    const quoted = name.slice(0, 253);
    const message = `role \`${quoted}\` in ${named.key ?? NAMESPACE_ROLE} of the ${named.by} does not exist; correct the name, or create the Role`;
    return refuse({ reason: 'RoleNotFound', message, unknownRole: quoted });
  }
  const fault = namespaceFault(tenancy, namespace, path);
  if (fault === undefined) return ok(path);
  return refuse(isClosed(path, payers) ? { ...fault, closed: path } : fault);
}

interface CheckInput {
  readonly pod: Pod;
  readonly settings: Settings;
  readonly role: RoleObject | undefined;
  readonly tier: Tier;
}

/** The reasons to refuse a guest whose role is valid, in the order in which they are reported. */
const GUEST_CHECKS: readonly ((input: CheckInput) => Fault | undefined)[] = [
  ({ settings }) => (settings.error === undefined ? undefined : invalid(settings.error)),
  tooManyResources,
  tierNotAllowed,
  cannotBorrow,
  ({ settings, tier }) =>
    settings.gang !== undefined && tier === 'revocable'
      ? invalid('a gang cannot have tier revocable, as nodes revoke Pods one by one')
      : undefined,
  ({ pod, settings: { gang, gangName } }) =>
    gang !== undefined && gangName === undefined && controllerOf(pod) === undefined
      ? invalid(`a Pod without a controller must name its gang in ${GUEST_SETTING.gang}`)
      : undefined,
];

export const decideGuestFault = (input: CheckInput): Fault | undefined =>
  GUEST_CHECKS.values()
    .map((check) => check(input))
    .find(Boolean);

const invalid = (error: string): Fault => ({
  reason: 'InvalidSetting',
  message: `${error}; correct the Pod's labels or annotations, and those of its template, or create its Job again`,
});

/**
 * Returns the tier that a Pod asks for, by its settings or its requests.
 * - A Pod that requests lent CPU is a borrower whatever its label says. Otherwise it could change the
 *   label behind the gate, and keep that CPU when its owners need it.
 * - A Pod that cannot borrow waits at the gate. Without the gate it runs all the same, so it pays as
 *   a preemptible Pod does.
 */
export function decideAskedTier(pod: Pod, settings: Settings, isGated: boolean): Tier | undefined {
  const tier = requestsLentCpu(pod.spec) ? 'revocable' : settings.tier;
  return tier === 'revocable' && !isGated && borrowingObstacleOf(pod.spec) ? 'preemptible' : tier;
}

/** A Pod without the gate runs all the same, and a fault would make it unevictable. */
function tooManyResources({ pod }: CheckInput): Fault | undefined {
  const why = hasAdmissionGate(pod) ? whyTooManyResources(pod.spec) : undefined;
  return why === undefined
    ? undefined
    : { reason: 'InvalidSetting', message: `${why}, and create the Pod again` };
}

function tierNotAllowed({ pod, role, tier, settings }: CheckInput): Fault | undefined {
  const asksForLentCpu = requestsLentCpu(pod.spec);
  const fault = tierFault(
    role,
    tier,
    settings.tier || asksForLentCpu ? 'tier' : "the Pod's default tier",
  );
  const again = asksForLentCpu ? ', and create the Pod again without a request for idle CPU' : '';
  const message = `${fault?.message}; name one of them in the label ${GUEST_SETTING.tier}${again}`;
  return fault && { ...fault, message };
}

const WHY_REQUESTS = `Mezzo can convert the request only when a Pod is created, so create the Pod again; if that does not help, check that it has the label ${GUEST_SETTING.tier}=revocable from the start, that the chart value agent.enabled is on and that no later webhook adds requests, or choose another tier`;

function cannotBorrow({ pod, tier }: CheckInput): Fault | undefined {
  const obstacle = tier === 'revocable' ? borrowingObstacleOf(pod.spec) : undefined;
  if (obstacle === undefined) return undefined;
  const reason = obstacle.kind === 'devices' ? 'RevocableHasDevices' : 'RevocableHasRequests';
  return { reason, message: describeObstacle(obstacle, WHY_REQUESTS) };
}
