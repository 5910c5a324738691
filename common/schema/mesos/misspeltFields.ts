import { resembles } from '../../model/nearestNames.ts';

/**
 * Every field along these paths is checked for misspellings. Unknown fields are otherwise ignored, as
 * in Mesos, so a typo here would delete a quota or a schedule, or drop a part of the change.
 */
const GUARDED_PATHS = [
  'update_quota.quota_configs.limits',
  'update_quota.quota_configs.guarantees',
  'set_quota.quota_request.guarantee',
  'update_weights.weight_infos',
  'update_maintenance_schedule.schedule.windows.unavailability.duration',
].map((path) => path.split('.'));

/** Returns a message if a guarded field in `call[body]` is absent and a similar one is set. */
export function misspeltField(call: unknown, body: string | undefined): string | undefined {
  for (const path of GUARDED_PATHS) {
    const [message] = path[0] === body ? misspellings(call, path, '') : [];
    if (message !== undefined) return message;
  }
  return undefined;
}

function* misspellings(json: unknown, path: readonly string[], at: string): Generator<string> {
  const [field, ...rest] = path;
  if (field === undefined || typeof json !== 'object' || json === null) return;
  if (Array.isArray(json)) {
    for (const [index, item] of json.entries()) yield* misspellings(item, path, `${at}[${index}]`);
    return;
  }
  const given = new Map<string, unknown>(
    Object.entries(json).filter(([, value]) => value !== null),
  );
  if (given.has(field)) {
    yield* misspellings(given.get(field), rest, at === '' ? field : `${at}.${field}`);
    return;
  }
  for (const name of given.keys())
    if (resembles(name.toLowerCase(), field))
      yield `${at}.${name}: unknown field; write '${field}' instead`;
}
