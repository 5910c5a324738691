import type { RolePath } from '../../../../../common/model/ids.ts';
import {
  capabilitiesOf,
  DEFAULT_ROLE,
  type FrameworkInfo,
  frameworkInfoFault,
  printable,
  rolesOf,
} from '../../../../../common/schema/mesos/framework.ts';
import type { OfferConstraints } from '../../../../../common/schema/mesos/offerConstraints.ts';
import { decideAccess, type Tenancy } from '../../../../../common/schema/roleAccess.ts';
import type { FrameworkProfile } from '../types.ts';
import { type OfferRules, offerRulesOf } from './offerRules.ts';

export interface SubscriptionInput {
  readonly info: FrameworkInfo;
  readonly suppressedRoles: readonly string[];
  readonly offerConstraints: OfferConstraints | undefined;
  readonly principal: string;
  /** Namespace for the framework's Pods. */
  readonly namespace: string;
  readonly namespaceForbidden: boolean;
  readonly tenancy: Tenancy;
  /** The roles that the framework already has. It keeps those that have closed to its namespace. */
  readonly keptRoles: readonly RolePath[];
  /** The known framework that has the id given in the call, if any. */
  readonly known: { readonly principal: string; readonly completed: boolean } | undefined;
}

export type SubscriptionVerdict =
  | { readonly kind: 'refused'; readonly message: string }
  /** The framework sent no id, so the master assigns one. */
  | { readonly kind: 'new'; readonly profile: FrameworkProfile }
  /** The id is unknown, so the framework is treated as having registered with an earlier master. */
  | { readonly kind: 'recovered'; readonly profile: FrameworkProfile }
  | { readonly kind: 'returning'; readonly profile: FrameworkProfile };

/**
 * Decides whether a framework may subscribe. The calling code checks permissions.
 * Source: Mesos `src/master/master.cpp`, `Master::subscribe`. A refusal is an ERROR event, not a
 * status code.
 */
export function decideSubscription(input: SubscriptionInput): SubscriptionVerdict {
  const message = refusalOf(input);
  if (message !== undefined) return { kind: 'refused', message };
  const rules = offerRulesOf(input.info, input.offerConstraints, rolesOf(input.info));
  if (!rules.ok) return { kind: 'refused', message: rules.refusal };
  const profile = profileOf(input.info, input.principal, rules.value);
  if (input.info.id === undefined) return { kind: 'new', profile };
  return { kind: input.known === undefined ? 'recovered' : 'returning', profile };
}

export type UpdateVerdict =
  | { readonly kind: 'refused'; readonly message: string }
  | { readonly kind: 'updated'; readonly profile: FrameworkProfile };

/**
 * Decides whether a connected framework may change its FrameworkInfo. The calling code checks
 * permissions.
 * Source: Mesos `src/master/master.cpp`, `Master::updateFramework`. Either all changes apply or
 * none, and some fields can never change.
 */
export function decideUpdate(
  input: Omit<SubscriptionInput, 'known'>,
  current: FrameworkProfile,
): UpdateVerdict {
  const { info } = input;
  if (info.user !== current.user) return refusedChange('user', current.user, info.user);
  if (current.checkpoint !== undefined && (info.checkpoint ?? false) !== current.checkpoint)
    return refusedChange('checkpoint', String(current.checkpoint), String(!current.checkpoint));
  const verdict = decideSubscription({ ...input, known: undefined });
  if (verdict.kind === 'refused')
    return { kind: 'refused', message: `Supplied FrameworkInfo is not valid: ${verdict.message}` };
  return { kind: 'updated', profile: verdict.profile };
}

function refusedChange(field: string, from: string, to: string): UpdateVerdict {
  const message = `FrameworkInfo update is not valid: '${field}' cannot change from '${printable(from)}' to '${printable(to)}'; subscribe again to change it`;
  return { kind: 'refused', message };
}

function refusalOf(input: SubscriptionInput): string | undefined {
  const { info, known, principal } = input;
  const fault = frameworkInfoFault(info);
  if (fault !== undefined) return fault;
  const roles = rolesOf(info);
  const stray = input.suppressedRoles.find((role) => !roles.some((ownRole) => ownRole === role));
  if (stray !== undefined)
    return `Suppressed role '${printable(stray)}' is not contained in the list of roles`;
  if (info.principal !== undefined && info.principal !== principal)
    return `Framework principal '${printable(info.principal)}' does not match authenticated principal '${principal}'`;
  if (known?.completed === true) return 'Framework has been removed';
  if (known !== undefined && known.principal !== principal)
    return `Changing framework's principal is not allowed: the framework does not belong to the caller '${principal}'; subscribe without a framework id to start a new framework`;
  if (input.namespaceForbidden)
    return `Frameworks may not run in namespace '${input.namespace}': subscribe with a principal of another namespace`;
  const refusals = roles.map((role) => roleRefusal(role, input));
  return refusals.find((refusal) => refusal !== undefined);
}

type RoleFacts = Pick<SubscriptionInput, 'namespace' | 'tenancy' | 'keptRoles'>;

/** Returns why a framework may not have the role. A closed `*` stands for the role of the namespace. */
export function roleRefusal(
  role: RolePath,
  { namespace, tenancy, keptRoles }: RoleFacts,
): string | undefined {
  if (role !== DEFAULT_ROLE && !tenancy.roles.has(role))
    return `Role '${role}' does not exist: create a Role object with spec.path '${role}'`;
  const access = decideAccess(tenancy, namespace, role);
  if (access === 'open') return undefined;
  if (access === 'closed' && (role === DEFAULT_ROLE || keptRoles.includes(role))) return undefined;
  const own = access === 'closed' ? `subscribe to '*' to use the role of the namespace, or ` : '';
  return `Role '${role}' is not open to namespace '${namespace}': ${own}ask the platform team to add it to spec.namespaces of the Role`;
}

/**
 * Maximum lengths that a Framework object can store. Longer values are omitted, because they are
 * only informational.
 */
const MAX_HOSTNAME_LENGTH = 255;
const MAX_URL_LENGTH = 2048;

function optionalField<Field extends string>(
  field: Field,
  value: string | undefined,
  maxLength: number,
): { readonly [name in Field]?: string } {
  const isStored = value !== undefined && value !== '' && value.length <= maxLength;
  return (isStored ? { [field]: value } : {}) as { readonly [name in Field]?: string };
}

function profileOf(
  info: FrameworkInfo,
  principal: string,
  offerRules: OfferRules,
): FrameworkProfile {
  const seconds = Math.max(0, info.failover_timeout ?? 0);
  return {
    name: info.name,
    user: info.user,
    principal,
    roles: rolesOf(info),
    capabilities: capabilitiesOf(info),
    failoverTimeoutMs: Math.round(seconds * 1000),
    checkpoint: info.checkpoint ?? false,
    ...optionalField('hostname', info.hostname, MAX_HOSTNAME_LENGTH),
    ...optionalField('webuiUrl', info.webui_url, MAX_URL_LENGTH),
    offerRules,
  };
}
