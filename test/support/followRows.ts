import { FEED_COLUMNS, type FeedRows, type FeedTable } from '../../common/schema/http/feed.ts';
import type { Operator } from '../../operator/src/manager/operator.ts';

/** Follows an operator's feed. The result reads the present rows of a table, as the console gets them. */
export function followRows({ feed }: Pick<Operator, 'feed'>) {
  const { run } = feed.follow(() => undefined);
  return <Table extends FeedTable>(table: Table): readonly FeedRows[Table][] =>
    Array.from(run.tables.rows(table), ({ text }) => {
      const values = JSON.parse(text) as readonly unknown[];
      const cells = FEED_COLUMNS[table].map((column, at) => [column, values[at] ?? undefined]);
      return Object.fromEntries(cells) as FeedRows[Table];
    });
}
