import { useState } from 'preact/hooks';
import { parseFilter } from '../../../../filter.ts';
import { FILTER_TABLES } from '../../../../filterTables.ts';
import { taskShown } from '../../../../words/states.ts';
import { useTasks } from '../../../data/live.ts';
import type { TaskRow } from '../../../data/taskList.ts';
import { Mark } from '../../../parts/mark.tsx';
import { PanelButton } from '../../../parts/panelButton.tsx';
import { Loading } from '../../../parts/states.tsx';
import { inQuery, setQuery } from '../../../route/navigation.ts';
import { usualTaskOrder } from '../../tasks/taskColumns.tsx';
import { MAX_LOGS } from './mostLogs.ts';

/** Maximum number of tasks listed. Use the filter to find others. */
const MAX_SHOWN = 12;

const othersIn = (list: string): readonly string[] =>
  list.split(',').filter((entry) => entry !== '');

/**
 * Lists the tasks of the same job or, if the user types a filter, the tasks that match it. The
 * filter has the same syntax as on the tasks page.
 */
function Choice({ row }: { readonly row: TaskRow }) {
  const [text, setText] = useState('');
  const alike = row.job === undefined ? `framework:"${row.framework}"` : `job:"${row.job}"`;
  const { list } = useTasks(text.trim() === '' ? alike : text.trim());
  const others = othersIn(inQuery('with'));
  const { value } = usualTaskOrder;
  const found = [...(list?.rows.values() ?? [])]
    .filter(({ task }) => task !== row.task)
    .toSorted((left, right) => value(left) - value(right))
    .slice(0, MAX_SHOWN);
  const toggle = (task: string): void => {
    const next = others.includes(task)
      ? others.filter((other) => other !== task)
      : [...others, task];
    setQuery({ with: next.join(',') });
  };
  return (
    <>
      <input
        class="field"
        type="text"
        aria-label="Filter of tasks"
        placeholder="Filter, such as role:eng state:failed"
        spellcheck={false}
        value={text}
        onInput={({ currentTarget }) => setText(currentTarget.value)}
      />
      {list === undefined ? (
        <Loading what="Loading tasks" />
      ) : found.length === 0 ? (
        <p class="muted">
          {parseFilter(text, FILTER_TABLES.tasks).faults[0] ?? 'No other task matches.'}
        </p>
      ) : (
        found.map(({ task, state }) => (
          <label key={task} class="check mono">
            <input
              type="checkbox"
              checked={others.includes(task)}
              disabled={!others.includes(task) && others.length >= MAX_LOGS - 1}
              onChange={() => toggle(task)}
            />
            <span class="state" title={taskShown(state).label}>
              <Mark name={taskShown(state).mark} />
              {task.slice(task.indexOf('/') + 1)}
            </span>
          </label>
        ))
      )}
    </>
  );
}

/** Button that adds the logs of other tasks to this task's log. */
export const AddLogs = ({ row }: { readonly row: TaskRow }) => (
  <PanelButton title="Add tasks" label="Tasks to include in the log">
    {() => <Choice row={row} />}
  </PanelButton>
);
