/**
 * Compares two resource versions of one kind. The result is negative if `left` is older. Versions
 * are decimal integers that may exceed 2^53, so they are compared as text: first by length, then
 * lexicographically.
 * Source: Kubernetes KEP-5504 (comparable resource versions).
 */
export function compareVersions(left: string, right: string): number {
  if (left.length !== right.length) return left.length - right.length;
  if (left === right) return 0;
  return left < right ? -1 : 1;
}

export const newestVersion = (left: string, right: string): string =>
  compareVersions(left, right) >= 0 ? left : right;
