import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { laterSettingsOf } from '../../../common/schema/laterSettings.ts';
import { POD_SETS } from '../../../common/schema/mezzoKinds.ts';
import {
  kindEntryOf,
  type SchemaFault,
  schemaFaultOf,
} from '../../../common/schema/schemaFault.ts';
import { SUBSTITUTE_LIMITS } from './rules/substituteLimits.ts';

/**
 * The error for an object that does not match this operator's schema. Either another operator
 * version wrote the object, or it was edited without validation.
 */
export class UnreadableObject extends Error {
  readonly fault: SchemaFault;
  /** The object without the settings of a later release, if nothing else is wrong with it. */
  readonly knownPart: KubeObject | undefined;

  constructor(fault: SchemaFault, knownPart?: KubeObject) {
    super(fault.message);
    this.name = 'UnreadableObject';
    this.fault = fault;
    this.knownPart = knownPart;
  }
}

/**
 * Returns a function that validates objects of Mezzo's kinds before they enter the cache. The
 * function returns valid objects unchanged, without copying them.
 * Errors: throws `UnreadableObject`, also for a spec with settings of a later release. Acting on
 * the rest of such a spec could replace tasks with ones that lack those settings.
 */
export function readObject(ref: ResourceRef): (raw: KubeObject) => KubeObject {
  const entry = kindEntryOf(ref);
  return (raw) => {
    if (entry === undefined) return raw;
    // The operator derives the spec of a PodSet from its Pods, so it holds no user's settings.
    const later = ref.plural === POD_SETS.plural ? undefined : laterSettingsOf(entry, raw);
    if (later !== undefined) {
      const message = `${later.settings.slice(0, MAX_NAMED).join(', ')}: unknown, perhaps from a later release`;
      const isSound = schemaFaultOf(entry, later.knownPart) === undefined;
      throw new UnreadableObject({ part: 'spec', message }, isSound ? later.knownPart : undefined);
    }
    const fault = schemaFaultOf(entry, raw);
    if (fault !== undefined) throw new UnreadableObject(fault);
    return raw;
  };
}

/** Maximum number of unknown settings that a message names. */
const MAX_NAMED = 5;

/**
 * Kinds that the tasks of other objects depend on. Their known settings stay in force, so that one
 * later setting does not take a team's role, quota or reserved room away.
 */
const PARTLY_APPLIED: ReadonlySet<string> = new Set([
  'roles',
  'quotas',
  'pools',
  'reservations',
  'agents',
  'maintenancewindows',
  'stages',
]);

/** Returns a function that gives the cache the known part of an object with later settings. */
export const knownPartFor =
  (ref: ResourceRef) =>
  (_raw: KubeObject, error: unknown): KubeObject | undefined =>
    PARTLY_APPLIED.has(ref.plural) && error instanceof UnreadableObject
      ? error.knownPart
      : undefined;

type Substitute = (raw: KubeObject, error: unknown) => KubeObject | undefined;

const isBadSpec = (error: unknown): boolean =>
  !(error instanceof UnreadableObject) || error.fault.part === 'spec';

/**
 * Substitutes for invalid objects of kinds that impose a restriction. Dropping such an object would
 * lift the restriction. Invalid objects of other kinds are left out of the cache: no new tasks
 * start for them, and their running tasks stay.
 */
const SUBSTITUTES: { readonly [plural: string]: Substitute } = {
  /** An invalid limit must not count as no limit: the role gets no new tasks. */
  quotas: (raw, error) => {
    const { spec } = raw as { spec?: { role?: unknown } };
    if (typeof spec?.role !== 'string') return undefined;
    const limits = isBadSpec(error) ? SUBSTITUTE_LIMITS : undefined;
    return withParts(raw, limits === undefined ? spec : { role: spec.role, limits });
  },
  /**
   * An invalid spec may contain a freeze, so the agent counts as frozen. If only the status is
   * invalid, the agent lends nothing.
   */
  agents: (raw, error) =>
    withParts(raw, isBadSpec(error) ? { freeze: true } : (raw as { spec?: object }).spec),
};

function withParts(raw: KubeObject, spec: object | undefined): KubeObject {
  const { status: _status, ...rest } = raw as KubeObject & { status?: unknown };
  return { ...rest, spec } as KubeObject;
}

/**
 * Returns a function that looks up the substitute in `SUBSTITUTES`. The function returns undefined
 * if the object is left out of the cache.
 */
export function substituteFor(
  ref: ResourceRef,
): (raw: KubeObject, error: unknown) => KubeObject | undefined {
  return (raw, error) => SUBSTITUTES[ref.plural]?.(raw, error);
}
