import type { FeedRows } from '../../common/schema/http/feed.ts';
import { numberText } from './numbers.ts';

type Gang = NonNullable<FeedRows['jobs']['gang']>;

/** Names the gangs of a job in a list: `gang of 4`, `3 gangs of up to 4`. */
export const gangName = ({ count, size }: Gang): string =>
  `${count === 1 ? 'gang of' : `${numberText(count)} gangs of up to`} ${numberText(size)}`;

/** Describes the rule of a gang: `4 together or none, in one rack`. */
export function gangText(gang: Gang): string {
  if (gang.count > 1) return gangName(gang);
  const domain = gang.topologyKey === undefined ? '' : `, in one ${gang.topologyKey}`;
  return `${numberText(gang.size)} together or none${domain}`;
}
