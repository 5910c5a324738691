import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { Activity } from '../../../wire.ts';
import { useLoaded } from '../../data/loaded.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { Block } from '../../parts/layout.tsx';
import { drawnText } from '../../parts/text/drawnText.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Clock } from '../../parts/time.tsx';
import { Blocks } from './blocks.tsx';
import { decideBlocks } from './decideBlocks.ts';
import { failuresText, type UpdateStatus, updateTitle } from './updateText.ts';

/** Shows who last wrote the spec before the update started, according to the journal. */
function StartedBy({ job, startedAt }: { readonly job: string; readonly startedAt: string }) {
  const until = new Date(Date.parse(startedAt) + 1_000).toISOString();
  const query = new URLSearchParams({ job, kind: 'job', only: 'people', until, limit: '1' });
  const { data } = useLoaded<Activity>(`api/activity?${query.toString()}`);
  const by = data?.entries[0]?.details['by'];
  return by === undefined ? null : <>&nbsp;by {by}</>;
}

/** Progress and failures of the update. */
export function UpdateBlock(props: {
  readonly job: ServiceJobObject;
  readonly update: UpdateStatus;
  readonly tasks: ReadonlyMap<string, TaskRow> | undefined;
}) {
  const { update, job, tasks } = props;
  const { namespace, name } = job.metadata;
  const blocks = decideBlocks(desiredInstances(job), tasks?.values() ?? [], {
    ...update,
    template: job.status?.templateHash,
  });
  return (
    <Block title={updateTitle(update, job)}>
      {update.message === undefined ? null : (
        <p class="note update-note">{messageText(update.message)}</p>
      )}
      <Blocks blocks={tasks === undefined ? [] : blocks}>
        <span>{failuresText(update, job.spec)}</span>
        <span>
          began&nbsp;
          <Clock at={Date.parse(update.startedAt)} />
          <StartedBy job={`ServiceJob/${namespace}/${name}`} startedAt={update.startedAt} />
          {update.cause === undefined ? null : <>, “{drawnText(update.cause)}”</>}
        </span>
      </Blocks>
    </Block>
  );
}
