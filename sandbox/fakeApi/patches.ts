import { applyPatch, type Patch } from 'rfc6902';
import { kubeError } from './errors.ts';
import { isMap } from './json.ts';

/**
 * Applies a merge patch (RFC 7386): null removes a field, maps are merged, and any other value
 * replaces the old value.
 */
export function mergePatch(target: unknown, patch: unknown): unknown {
  if (!isMap(patch)) return patch;
  const merged: { [name: string]: unknown } = isMap(target) ? { ...target } : {};
  for (const [name, value] of Object.entries(patch)) {
    if (value === null) delete merged[name];
    else if (value !== undefined) merged[name] = mergePatch(merged[name], value);
  }
  return merged;
}

/**
 * JSON patch (RFC 6902). Errors: `invalid` when a test fails or a path is missing, `badRequest` for
 * a malformed patch.
 */
export function jsonPatch(target: unknown, patch: unknown): unknown {
  if (!Array.isArray(patch)) throw kubeError('badRequest', 'a JSON patch is a list of operations');
  // The library patches in place, and the stored objects are frozen.
  const patched: unknown = JSON.parse(JSON.stringify(target));
  for (const operation of patch as Patch) {
    const [error] = applyPatch(patched, [operation]);
    if (!error) continue;
    const code = error.name === 'InvalidOperationError' ? 'badRequest' : 'invalid';
    throw kubeError(
      code,
      `the JSON patch cannot ${operation.op} ${operation.path}: ${error.message}`,
    );
  }
  return patched;
}
