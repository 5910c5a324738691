import { isWithin } from '../../../../common/model/rolePaths.ts';
import type { Activity } from '../../../wire.ts';
import { useRows } from '../../data/live.ts';
import { useLoaded } from '../../data/loaded.ts';
import { ActivityRows } from '../../parts/activityRows.tsx';
import { Block } from '../../parts/layout.tsx';
import { hrefOf } from '../../route/route.ts';

const PATH = 'api/activity?kind=preemption&limit=500';
const MAX_ENTRIES = 10;

/**
 * Recent preemptions in which a job of this role was the preemptor or the victim. Hidden if there
 * are none.
 */
export function Preemptions({ role }: { readonly role: string }) {
  const jobs = useRows('jobs');
  const { data } = useLoaded<Activity>(PATH, { everyMs: 30_000 });
  // Entries name only the job, not its role.
  const own = data?.entries.filter(({ job }) => isWithin(jobs?.get(job)?.role ?? '', role)) ?? [];
  return own.length === 0 ? null : (
    <Block title="Preemptions">
      <ActivityRows entries={own.slice(0, MAX_ENTRIES)} withMessage />
      <a class="link" href={hrefOf('activity', { kind: 'preemption', span: '7d' })}>
        All preemptions
      </a>
    </Block>
  );
}
