import { useState } from 'preact/hooks';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { TaskFiles } from '../../../../wire.ts';
import { type Loaded, useLoaded } from '../../../data/loaded.ts';
import { Answer, Empty, Loading } from '../../../parts/states.tsx';
import { inQuery, setQuery } from '../../../route/navigation.ts';
import { BASE, withQuery } from '../../../route/route.ts';
import { ContainerChips } from '../containerChips.tsx';
import { containersOf } from '../containersOf.ts';
import { Crumbs, Entries, Tail } from './fileViews.tsx';

const FOLLOW_MS = 3_000;

function PathField() {
  const [typed, setTyped] = useState('');
  return (
    <input
      class="field"
      type="text"
      aria-label="Go to a path"
      placeholder="Go to a path, such as /tmp"
      autocomplete="off"
      spellcheck={false}
      value={typed}
      onInput={({ currentTarget }) => setTyped(currentTarget.value)}
      onKeyDown={({ key, currentTarget }) =>
        key === 'Enter' && setQuery({ path: currentTarget.value })
      }
    />
  );
}

function Browser(props: {
  readonly pod: string;
  readonly container: string;
  readonly path: string;
}) {
  const query = withQuery('', props);
  // Each read is an exec in the task, so nothing is polled unless the user asks for it.
  const [isFollowing, setFollowing] = useState(false);
  const answer = useLoaded<TaskFiles>(
    `api/files${query}`,
    isFollowing ? { everyMs: FOLLOW_MS } : {},
  );
  const { data } = answer;
  return (
    <>
      <div class="filter files">
        <Crumbs path={data?.path ?? props.path} linkTarget={data?.linkTarget} />
        <PathField />
        <button type="button" class="button" onClick={answer.reload}>
          Refresh
        </button>
        {data?.kind === 'file' && data.text !== null ? (
          <button type="button" class="button" onClick={() => setFollowing(!isFollowing)}>
            {isFollowing ? 'Stop following' : 'Follow'}
          </button>
        ) : null}
        {data?.kind === 'file' ? (
          <a class="button main" download="" href={`${BASE}api/download${query}`}>
            Download
          </a>
        ) : null}
      </div>
      <Answer of={answer} what="Reading the container">
        {(opened) => (opened.kind === 'file' ? <Tail {...opened} /> : <Entries {...opened} />)}
      </Answer>
    </>
  );
}

export interface FilesProps {
  readonly task: string;
  readonly pod: Loaded<Pod>;
  readonly hasEnded: boolean;
}

/** The files of a running container. The path and the container are stored in the URL. */
export function FilesTab({ task, pod, hasEnded }: FilesProps) {
  if (hasEnded)
    return (
      <Empty title="The task has ended">
        Files can be read only while a task runs. Keep results on a volume.
      </Empty>
    );
  if (pod.data === undefined && pod.error === undefined) return <Loading />;
  const containers = containersOf(pod.data);
  const [container, path] = [inQuery('container', containers[0]), inQuery('path')];
  const key = [task, pod.data?.status?.phase, container, path].join(' ');
  return (
    <>
      <ContainerChips of={containers} />
      <Browser key={key} pod={task} container={container} path={path} />
    </>
  );
}
