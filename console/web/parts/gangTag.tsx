import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { gangName } from '../../words/gangs.ts';

/** Marks a gang in a list of jobs. */
export const GangTag = ({ gang }: Pick<FeedRows['jobs'], 'gang'>) =>
  gang === undefined ? null : <span class="muted at-600"> ({gangName(gang)})</span>;
