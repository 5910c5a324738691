import { dominantShare } from '../../../../common/model/dominantShare.ts';
import { amountOf, isEmpty, type Resources } from '../../../../common/model/resources.ts';
import { roleBounds } from '../../../../common/model/roleBounds.ts';
import type { FeedRows, FeedSums } from '../../../../common/schema/http/feed.ts';
import type { QuotaObject, RoleObject } from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { pastShareOf } from '../../allocator/effectiveWeight.ts';
import { reclaimRootOf, sharingAt } from '../../allocator/sharingAt.ts';
import type { RoleSpec } from '../../allocator/types.ts';
import type { QuotaLedger } from '../../capacity/quotaLedger.ts';
import { shownConsumed } from '../../capacity/shownConsumed.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { MAX_MESSAGE_LENGTH, receiverFaultCell } from './decideRows.ts';

/** The figures by which the scheduler checks quotas and reclaims. */
export interface SchedulerFigures {
  /** The resources that all agents may offer. */
  readonly total: Resources;
  readonly consumed: ReadonlyMap<string, Resources>;
  readonly ledger: QuotaLedger;
  readonly book: ShareBooks | undefined;
}

interface RoleFacts extends SchedulerFigures {
  /** The specs in effect. A role that exists only because tasks use it has none. */
  readonly specs: ReadonlyMap<string, RoleSpec>;
  readonly object?: RoleObject | undefined;
  readonly quota?: QuotaObject | undefined;
}

/** Builds a role's row. */
export function decideRoleRow(role: string, facts: RoleFacts, sums: FeedSums): FeedRows['roles'] {
  const { specs, object, quota, total, consumed, ledger, book } = facts;
  const spec = specs.get(role);
  const quotaOf = (path: string) => {
    const [limits, charged] = [specs.get(path)?.limits ?? {}, consumed.get(path) ?? {}];
    return { limit: limits, consumed: shownConsumed(ledger, { role: path, limits }, charged) };
  };
  const entitlement = book?.entitlementOf(role);
  return {
    role,
    weight: (spec?.weightMilli ?? 1000) / 1000,
    factor: book && pastShareOf(book.roles, role)?.factor,
    guaranteed: spec?.guarantees ?? {},
    ...quotaOf(role),
    bounds: roleBounds(role, quotaOf),
    overCommitted: quota?.status?.conditions
      ?.find(({ type, status }) => type === 'OverCommitted' && status === 'True')
      ?.message.slice(0, MAX_MESSAGE_LENGTH),
    receiverFault: receiverFaultCell(object?.status?.receivers),
    reserved: parseResources(object?.status?.reserved),
    shares: sharesCell(sums.allocated, entitlement, total),
    entitlement,
    borrowed: book?.borrowedBy(role),
    reclaims: book && reclaims(book.roles, role),
    version: object?.metadata.resourceVersion,
    ...sums,
  };
}

const reclaims = (roles: readonly RoleSpec[], role: string): boolean =>
  sharingAt(roles, reclaimRootOf(roles, role) || undefined).reclaim !== 'Never';

function sharesCell(allocated: Resources, entitlement: Resources | undefined, total: Resources) {
  const { resource } = dominantShare(isEmpty(allocated) ? (entitlement ?? {}) : allocated, total);
  const fraction = (amounts: Resources): number =>
    dominantShare({ [resource]: amountOf(amounts, resource) }, total).share;
  return { resource, held: fraction(allocated), entitled: entitlement && fraction(entitlement) };
}
