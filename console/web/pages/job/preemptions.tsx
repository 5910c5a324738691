import { parseJobKey } from '../../../../common/model/keys.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { jobName } from '../../../words/jobKey.ts';
import { useObject } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { now } from '../../data/now.ts';
import { Block } from '../../parts/layout.tsx';
import { Mark } from '../../parts/mark.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { type PreemptionLists, pageOf, preemptionNotes, shareText } from './preemptionNotes.ts';

/**
 * Shows the preempting role's share before and after the preemptions. Renders nothing for users who
 * may not read the preempting job.
 */
function Shares({ job, ids }: { readonly job: string; readonly ids: readonly string[] }) {
  const { kind, namespace, name } = parseJobKey(job);
  const jobs = useRows('jobs');
  const place = { kind: kind as 'ServiceJob', namespace, name };
  const { data } = useObject<ServiceJobObject>(pageOf(job, jobs?.values()) ? place : undefined, {});
  const own = (data?.status?.preemptions ?? []).filter(({ id }) => ids.includes(id));
  return <>{shareText(own)}</>;
}

function Party({ who }: { readonly who: string }) {
  const page = pageOf(who, useRows('jobs')?.values());
  if (page === undefined) return <>{who}</>;
  return (
    <a class="link" href={hrefOf(`jobs/${page}`)}>
      {jobName(page)}
    </a>
  );
}

/** Preemptions of the last hour. Hidden if there were none. */
export function Preemptions({ status }: { readonly status: PreemptionLists }) {
  const notes = preemptionNotes(status, now.value);
  return notes.length === 0 ? null : (
    <Block title="Preemptions">
      <ul class="notes">
        {notes.map(({ atMs, before, who, after, ids }) => (
          <li key={`${atMs} ${who}`}>
            <Mark name="stopping" />
            <span>
              <Clock at={atMs} short /> · {before} <Party who={who} />
              {after}
              {ids === undefined ? null : <Shares job={who} ids={ids} />}
            </span>
          </li>
        ))}
      </ul>
    </Block>
  );
}
