import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { now } from '../../data/now.ts';
import { WarningList } from '../../parts/warningList.tsx';

type JobRow = FeedRows['jobs'];

/** The problems of a job, as the overview has them. It leaves out the texts in `shown`. */
export function Warnings(props: {
  readonly row: JobRow | undefined;
  readonly shown?: readonly (string | undefined)[];
}) {
  const { row, shown = [] } = props;
  const problems = (row?.problems ?? []).filter(
    ({ message, dueAt }) => !shown.includes(message) && (dueAt === undefined || dueAt <= now.value),
  );
  return <WarningList warnings={problems} />;
}
