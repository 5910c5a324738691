import { filterByRows } from '../../../common/model/changedRows.ts';
import type { RoleSpec } from './types.ts';

/** Returns a cached function that picks the roles with a setting. Most roles lack most settings. */
export const rolesWith = (has: (role: RoleSpec) => unknown) =>
  filterByRows<RoleSpec>(({ path }) => path, has);
