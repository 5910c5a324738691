import { expect, test } from '@jest/globals';
import type { FeedRows } from '../../../common/schema/http/feed.ts';
import { decideTaskList, pageOf } from './decideTasksPage.ts';

const decideTasksPage = (
  all: Iterable<FeedRows['tasks']>,
  asked: { after?: string | undefined; matches: (task: FeedRows['tasks']) => boolean },
) => pageOf(decideTaskList(all, asked.matches), asked.after);

const task = (index: number): FeedRows['tasks'] => ({
  task: `shop/web-${index}`,
  framework: 'mezzo-jobs',
  role: 'eng',
  instance: index,
  generation: 0,
  agent: 'node-1',
  tier: 'production',
  priority: 0,
  state: index % 3 === 0 ? 'FAILED' : 'RUNNING',
  reason: '',
  message: '',
  // Several tasks share each creation time.
  created: Math.floor(index / 4),
  resources: {},
  revocable: {},
});
const all = Array.from({ length: 12_000 }, (_, index) => task(index));

test('paging returns every matching task exactly once, newest first', () => {
  const matches = ({ state }: { readonly state: string }) => state === 'RUNNING';
  const rows: (readonly unknown[])[] = [];
  let after: string | undefined;
  for (;;) {
    const page = decideTasksPage(all, { after, matches });
    expect(page).toMatchObject({ total: 8_000, byState: { RUNNING: 8_000 } });
    rows.push(...page.rows);
    if (page.next === null) break;
    after = page.next;
  }
  expect(rows.map(([key]) => key)).toEqual(
    all
      .filter(matches)
      .toSorted((a, b) => b.created - a.created || (a.task < b.task ? -1 : 1))
      .map((row) => row.task),
  );
});

test('a task added between two page reads does not shift the next page', () => {
  const first = decideTasksPage(all, { matches: () => true });
  const grown = [...all, { ...task(1), task: 'shop/new', created: 1e9 }];
  const second = decideTasksPage(grown, { after: first.next ?? '', matches: () => true });
  expect(second.rows[0]?.[0]).not.toBe(first.rows.at(-1)?.[0]);
  expect(second.rows).toHaveLength(5_000);
  expect(second.total).toBe(12_001);
});

test('the list ends after 100,000 rows', () => {
  const page = decideTasksPage(all, { after: '95000/1000000000/x', matches: () => true });
  expect(page.rows).toHaveLength(5_000);
  expect(page.next).toBeNull();
});
