import type { FeedRows } from '../../common/schema/http/feed.ts';
import { countText } from './numbers.ts';

/** The number of an agent's tasks that Mezzo created. Only these does it drain and replace. */
export const ownTasksOn = ({
  tasks,
  guests = 0,
}: Pick<FeedRows['agents'], 'tasks' | 'guests'>): number => tasks - guests;

/** The subject and verb of a sentence about guests. */
export const guestsText = (count: number): string =>
  countText(count, 'Pod of another controller is', 'Pods of other controllers are');
