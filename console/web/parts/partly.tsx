import type { FeedTable } from '../../../common/schema/http/feed.ts';
import { missingRights } from '../data/live.ts';

/** Banner that some rows of a table are hidden, naming the missing permission. */
export function Partly({ table }: { readonly table: FeedTable }) {
  const right = missingRights.value[table];
  return right === undefined ? null : (
    <p class="muted">
      Some rows are hidden. To see all you need the permission <code>{right}</code>.
    </p>
  );
}
