import { isoTime } from '../../../../common/model/timestamps.ts';
import { ROLES, type RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { specsByPath } from '../../allocator/quotaCheck.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import type { RoleView } from '../../capacity/roleView.ts';
import type { Controller } from '../../runtime/controller.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { decideUnlimitedProduction, withShareWarning } from './decideShareWarnings.ts';
import {
  editsFirst,
  endRefreshes,
  nextRefresh,
  REFRESH_MS,
  type RefreshOptions,
  writeRefreshed,
} from './refreshes.ts';
import { roleStatus } from './roleStatus.ts';

interface RoleControllerOptions extends RefreshOptions {
  /** Returns the views of a role and its sub-roles. */
  readonly roleViews: (root: string) => readonly RoleView[];
}

/** Updates the status of Roles. */
export function createRoleController(options: RoleControllerOptions): Controller {
  const { world } = options;
  return {
    name: 'role',
    ...editsFirst(world.roles),
    async reconcile(name) {
      const role = world.roles.get({ name });
      if (role === undefined || world.roles.isUnreadable({ name }))
        return endRefreshes(options, ROLES, name);
      const views = options.roleViews(role.spec.path);
      const book = options.shares();
      await writeRole(options, role, { views, book });
      return predatesWeight(world, book, role.spec.path)
        ? { kind: 'requeueAfter', delayMs: REFRESH_MS }
        : nextRefresh(world);
    },
  };
}

/** A book is reused for some seconds, so its entitlements may not follow an edit yet. */
function predatesWeight(world: World, book: ShareBooks | undefined, path: string): boolean {
  const { specs } = roleTableOf(world.roles.list(), world.quotas.list());
  if (book === undefined || book.roles === specs) return false;
  return policyOf(book.roles, path)?.weightMilli !== policyOf(specs, path)?.weightMilli;
}

const policyOf = (specs: readonly RoleSpec[], path: string) => specsByPath(specs).get(path);

async function writeRole(
  options: RefreshOptions,
  role: RoleObject,
  { views, book }: { readonly views: readonly RoleView[]; readonly book: ShareBooks | undefined },
): Promise<void> {
  const { shadowed } = roleTableOf(options.world.roles.list(), options.world.quotas.list());
  const figures = {
    views,
    book,
    winner: shadowed.get(`Role/${role.metadata.name}`),
  };
  const nowIso = isoTime(options.clock.nowMs());
  const plain = roleStatus(role, figures, nowIso);
  const warning =
    book && figures.winner === undefined
      ? decideUnlimitedProduction(book, role.spec.path)
      : undefined;
  const status = book ? withShareWarning(plain, warning, nowIso) : plain;
  await writeRefreshed(options, ROLES, role, status);
}
