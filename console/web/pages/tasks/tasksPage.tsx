import { parseFilter } from '../../../filter.ts';
import { FILTER_TABLES } from '../../../filterTables.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { taskRank, taskShown } from '../../../words/states.ts';
import { useTasks } from '../../data/live.ts';
import type { TaskList } from '../../data/taskList.ts';
import { FilterBar } from '../../parts/filterBar.tsx';
import { Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { Mark } from '../../parts/mark.tsx';
import { Partly } from '../../parts/partly.tsx';
import { Empty } from '../../parts/states.tsx';
import { inQuery } from '../../route/navigation.ts';
import { hrefOf } from '../../route/route.ts';
import { TASK_COLUMNS } from './taskColumns.tsx';
import { TaskGrid } from './taskGrid.tsx';
import { withState } from './withState.ts';

/** Shows the number of tasks in each state. Clicking a state filters the list by that state. */
const States = ({ list, text }: { readonly list: TaskList; readonly text: string }) => (
  <nav class="chips" aria-label="By state">
    {Object.entries(list.byState)
      .toSorted(([left], [right]) => taskRank(left) - taskRank(right))
      .map(([state, count]) => {
        const { mark, label } = taskShown(state);
        return (
          <a key={state} href={hrefOf('tasks', { q: withState(text, state) })}>
            <Mark name={mark} />
            {numberText(count)} {label.toLowerCase()}
          </a>
        );
      })}
  </nav>
);

export function TasksPage() {
  const text = inQuery('q');
  const { list, revision } = useTasks(text);
  const { faults } = parseFilter(text, FILTER_TABLES.tasks);
  return (
    <>
      <Head title="Tasks" about={list === undefined ? undefined : countText(list.total, 'task')} />
      <FilterBar example="state:failed role:eng older:5m checkout" faults={faults}>
        {list === undefined ? null : <States list={list} text={text} />}
      </FilterBar>
      <Partly table="tasks" />
      {list === undefined ? (
        <LoadingRows what="Loading tasks" />
      ) : list.total === 0 ? (
        <Empty
          title={
            text === '' ? 'No task runs, or none that you may see' : 'No task matches the filter'
          }
        >
          An ended task is listed here while its Pod is retained, then under{' '}
          <a class="link" href={hrefOf('activity', { kind: 'task' })}>
            Activity
          </a>
          .
        </Empty>
      ) : (
        <TaskGrid rows={list.rows} revision={revision} columns={TASK_COLUMNS} />
      )}
    </>
  );
}
