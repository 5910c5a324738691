import type { Inventory, Kind, ListScope } from '../../inventory/inventory.ts';
import { describeUnread } from '../../inventory/unread.ts';

/** Lists all objects of a kind, or throws. A kind that the cluster lacks has no objects. */
export type List = <T, R = T>(
  kind: Kind,
  scope?: ListScope,
  reduce?: (object: T) => R | undefined,
) => Promise<readonly R[]>;

export const listerOf =
  (inventory: Inventory): List =>
  async (kind, scope, reduce = (object) => object as never) => {
    // A partial list could hide a finding or make one up, so single namespaces are not tried.
    const { items, unread } = await inventory.list({ ...kind, namespaced: false }, reduce, scope);
    if (unread === undefined || unread.reason === 'NoSuchApi') return items;
    throw new Error(describeUnread(unread));
  };

export const kindOf = (group: string, plural: string, version = 'v1'): Kind => ({
  group,
  version,
  plural,
  namespaced: false,
});
