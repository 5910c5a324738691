import { ok, type Result, refuse } from '../result.ts';
import { isoTime, parseTime } from '../timestamps.ts';
import type { StageManifest } from './types.ts';

export const DEFAULT_TTL = '3d';

const UNIT_MS = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000 } as const;

/** Returns the time at which a lifetime such as `3d` ends; undefined for `never`. */
export function expiryAfter(ttl: string, fromMs: number): Result<string | undefined, string> {
  if (ttl === 'never') return ok(undefined);
  const [, count, unit] = /^([1-9]\d{0,4})([smhd])$/.exec(ttl) ?? [];
  if (count === undefined) return refuse(`"${ttl}" is not a lifetime; write 90m, 8h, 3d or never`);
  return ok(isoTime(fromMs + Number(count) * UNIT_MS[unit as keyof typeof UNIT_MS]));
}

/** Returns the expiry `ttl` from now. Refuses to shorten the stage's life. */
export function extendedExpiry(
  { metadata, spec }: StageManifest,
  ttl: string,
  nowMs: number,
): Result<string | undefined, string> {
  const next = expiryAfter(ttl, nowMs);
  if (!next.ok || next.value === undefined) return next;
  if (spec.expiresAt === undefined)
    return refuse(`${metadata.name} never expires; to change that, set its spec.expiresAt`);
  return parseTime(next.value) >= parseTime(spec.expiresAt)
    ? next
    : refuse(
        `${metadata.name} already lasts until ${spec.expiresAt}, which is more than ${ttl} from now`,
      );
}

/** Returns why the stage cannot be deleted. */
export const deletionFault = ({ metadata, status }: StageManifest): string | undefined =>
  status?.dependants?.length
    ? `${metadata.name} is the base of ${status.dependants.join(', ')}; delete these stages first, or change their spec.base`
    : undefined;

export const deletionEffect = ({ metadata, spec, status }: StageManifest): string => {
  if (spec.owner === undefined)
    return `its aliases, parameters and copies are deleted; namespace ${metadata.name} stays`;
  return status?.provisioned === true
    ? `namespace ${metadata.name} is deleted with everything in it`
    : 'only objects that were created for it are deleted';
};
