import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import {
  kindEntryOf,
  type SchemaFault,
  schemaFaultOf,
} from '../../../common/schema/schemaFault.ts';

/**
 * An object that does not match the schema of this operator: another version wrote it, or it was
 * edited without validation.
 */
export class UnreadableObject extends Error {
  readonly fault: SchemaFault;

  constructor(fault: SchemaFault) {
    super(fault.message);
    this.name = 'UnreadableObject';
    this.fault = fault;
  }
}

/**
 * Validates objects of Mezzo's kinds before they enter the cache. Returns them unchanged, without a
 * copy.
 * Errors: throws `UnreadableObject`.
 */
export function readObject(ref: ResourceRef): (raw: KubeObject) => KubeObject {
  const entry = kindEntryOf(ref);
  return (raw) => {
    const fault = entry === undefined ? undefined : schemaFaultOf(entry, raw);
    if (fault !== undefined) throw new UnreadableObject(fault);
    return raw;
  };
}

type Substitute = (raw: KubeObject, error: unknown) => KubeObject | undefined;

const isBadSpec = (error: unknown): boolean =>
  !(error instanceof UnreadableObject) || error.fault.part === 'spec';

/**
 * Substitutes for invalid objects whose absence would allow what they forbid. Invalid objects of
 * other kinds are left out:
 * nothing new starts for them, and running tasks stay.
 */
const SUBSTITUTES: { readonly [plural: string]: Substitute } = {
  /** An invalid limit must not count as no limit: the role gets no new tasks. */
  quotas: (raw, error) => {
    const { spec } = raw as { spec?: { role?: unknown } };
    if (typeof spec?.role !== 'string') return undefined;
    const limits = isBadSpec(error) ? { cpus: '0', mem: '0' } : undefined;
    return withParts(raw, limits === undefined ? spec : { role: spec.role, limits });
  },
  /**
   * The freeze may be in the invalid part, so the agent counts as frozen. If only the report is
   * invalid, nothing is lent.
   */
  agents: (raw, error) =>
    withParts(raw, isBadSpec(error) ? { freeze: true } : (raw as { spec?: object }).spec),
};

function withParts(raw: KubeObject, spec: object | undefined): KubeObject {
  const { status: _status, ...rest } = raw as KubeObject & { status?: unknown };
  return { ...rest, spec } as KubeObject;
}

/** See `SUBSTITUTES`; undefined when the object is left out. */
export function substituteFor(
  ref: ResourceRef,
): (raw: KubeObject, error: unknown) => KubeObject | undefined {
  return (raw, error) => SUBSTITUTES[ref.plural]?.(raw, error);
}
