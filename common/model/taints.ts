/** A taint keeps tasks that do not tolerate it away from its node. */
export interface Taint {
  readonly key: string;
  readonly value?: string;
  readonly effect: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute';
  /** Set by Mezzo on a `NoSchedule` taint whose key names a device of the node. */
  readonly isDevice?: true;
}

/** Absent fields match anything; an absent `operator` means `Equal`. */
export interface Toleration {
  readonly key?: string | undefined;
  readonly operator?: 'Exists' | 'Equal' | 'Gt' | 'Lt' | undefined;
  readonly value?: string | undefined;
  readonly effect?: Taint['effect'] | undefined;
}

/**
 * Tolerates the taints of all devices. It is valid only for offers, never in a Pod, and is
 * recognised by its key, which no taint can have.
 */
export const ANY_DEVICE: Toleration = { key: '*', operator: 'Exists' };

/** True when each taint is tolerated. Source: Kubernetes `Toleration.ToleratesTaint`. */
export function tolerates(tolerations: readonly Toleration[], taints: readonly Taint[]): boolean {
  return untolerated(tolerations, taints) === undefined;
}

/** Returns the first taint that blocks a task. `PreferNoSchedule` taints never block. */
export function untolerated(
  tolerations: readonly Toleration[],
  taints: readonly Taint[],
): Taint | undefined {
  for (const taint of taints)
    if (taint.effect !== 'PreferNoSchedule' && !isTolerated(taint, tolerations)) return taint;
  return undefined;
}

function isTolerated(taint: Taint, tolerations: readonly Toleration[]): boolean {
  for (const toleration of tolerations) if (isMet(toleration, taint)) return true;
  return false;
}

/** Counts the `PreferNoSchedule` taints that are not tolerated. */
export const countUntoleratedSoftTaints = (
  tolerations: readonly Toleration[],
  taints: readonly Taint[],
): number =>
  taints.filter((taint) => taint.effect === 'PreferNoSchedule' && !isTolerated(taint, tolerations))
    .length;

/** Formats a taint as `key=value:effect`, as in `kubectl taint`. */
export const taintText = ({ key, value, effect }: Taint): string =>
  `${key}${value ? `=${value}` : ''}:${effect}`;

/** Whether a toleration matches a taint. Kubernetes may store absent fields as empty strings. */
function isMet({ key, operator, value, effect }: Toleration, taint: Taint): boolean {
  if (key === ANY_DEVICE.key) return taint.isDevice === true;
  if (effect && effect !== taint.effect) return false;
  if (key && key !== taint.key) return false;
  if (operator === 'Exists') return true;
  if (operator === 'Gt') return isLess(value, taint.value);
  if (operator === 'Lt') return isLess(taint.value, value);
  return (!operator || operator === 'Equal') && (value ?? '') === (taint.value ?? '');
}

const INTEGER = /^(0|-?[1-9]\d*)$/;

const isLess = (left = '', right = ''): boolean =>
  INTEGER.test(left) && INTEGER.test(right) && BigInt(left) < BigInt(right);
