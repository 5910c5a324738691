import { useState } from 'preact/hooks';
import type { Activity, ActivityEntry } from '../../../wire.ts';
import { useLoaded } from '../../data/loaded.ts';
import { ActivityRows } from '../../parts/activityRows.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import type { StatusHistory } from './entriesOfStatus.ts';
import { entriesOfStatus } from './entriesOfStatus.ts';

const PAGE = 100;

/**
 * Shows a job's activity from the journal. If there is no journal, uses the events in the job's
 * status.
 */
export function Timeline(props: { readonly job: string; readonly status?: StatusHistory }) {
  const [limit, setLimit] = useState(PAGE);
  const path = `api/activity?job=${encodeURIComponent(props.job)}&limit=${limit}`;
  const answer = useLoaded<Activity>(path, { everyMs: 10_000 });
  const rows = (entries: readonly ActivityEntry[]) =>
    entries.length === 0 ? (
      <Empty title="No activity yet" />
    ) : (
      <ActivityRows entries={entries} withMessage />
    );
  return (
    <Answer
      of={answer}
      missing={
        props.status === undefined ? (
          <Empty title="The operator has no journal" />
        ) : (
          <>
            <p class="muted">The operator has no journal: this is from the status of the job.</p>
            {rows(entriesOfStatus(props.job, props.status))}
          </>
        )
      }
    >
      {({ entries, next }) => (
        <>
          {rows(entries)}
          {next === undefined || limit >= 1_000 ? null : (
            <button
              type="button"
              class="button"
              onClick={() => setLimit(Math.min(1_000, limit * 3))}
            >
              Earlier
            </button>
          )}
        </>
      )}
    </Answer>
  );
}
