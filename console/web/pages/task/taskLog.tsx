import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { Loaded } from '../../data/loaded.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { Chip } from '../../parts/filterBar.tsx';
import { Block } from '../../parts/layout.tsx';
import { Empty, Loading } from '../../parts/states.tsx';
import { drawnText } from '../../parts/text/drawnText.tsx';
import { inQuery } from '../../route/navigation.ts';
import { ContainerChips } from './containerChips.tsx';
import { containersOf } from './containersOf.ts';
import { AddLogs } from './log/addLogs.tsx';
import { LogView } from './log/logView.tsx';
import { MAX_LOGS } from './log/mostLogs.ts';

/**
 * Shows a task's log, merged with the logs of any added tasks. The selected container applies to
 * all these tasks, because they usually belong to the same job.
 */
export function Log(props: {
  readonly row: TaskRow;
  readonly pod: Loaded<Pod>;
  readonly lastWords: string | null;
}) {
  const { row, pod, lastWords } = props;
  const containers = containersOf(pod.data);
  const container = inQuery('container', containers[0]);
  const others = inQuery('with')
    .split(',')
    .filter((entry) => entry !== '');
  const pods = [row.task, ...others]
    .slice(0, MAX_LOGS)
    .map((task) => (containers.length < 2 ? task : `${task}/${container}`));
  return (
    <>
      <ContainerChips of={containers} />
      {inQuery('process') === '' ? null : (
        <nav class="chips" aria-label="Process">
          <Chip name="process" value="">
            all processes
          </Chip>
          <Chip name="process" value={inQuery('process')}>
            {inQuery('process')}
          </Chip>
        </nav>
      )}
      {pod.data === undefined && pod.error === undefined ? (
        <Loading what="Opening the log" />
      ) : row.started === undefined && inQuery('container') === '' ? (
        <p class="empty">
          {row.ended === undefined
            ? 'The task has not started yet; its log will open automatically.'
            : 'It never started, so it has no log.'}
        </p>
      ) : (
        <LogView pods={pods}>
          <AddLogs row={row} />
        </LogView>
      )}
      {lastWords === null ? null : (
        <details>
          <summary>Last output</summary>
          <pre class="words">{drawnText(lastWords)}</pre>
        </details>
      )}
    </>
  );
}

/** The last log lines from the journal, for a task whose Pod was deleted. */
export const LastWords = ({ text }: { readonly text: string | null }) => (
  <Block title="Last output">
    {text === null ? (
      <Empty title="No output">
        None was recorded, and the log was deleted with the Pod. The chart value <code>logUrl</code>{' '}
        links each task to your own log store.
      </Empty>
    ) : (
      <pre class="words">{drawnText(text)}</pre>
    )}
  </Block>
);

export const LogStoreLink = ({ url }: { readonly url: string | undefined }) =>
  url === undefined ? null : (
    <a class="button" href={url} target="_blank" rel="noopener noreferrer">
      Log store
    </a>
  );
