import type { ProcessUsage } from '../../../../common/model/inspect/processUsage.ts';
import {
  processNamesOf,
  RUNNER_ANNOTATION,
} from '../../../../common/model/processes/runnerLayout.ts';
import {
  finalTable,
  outcomeIn,
  type Row,
  TABLE_WITHIN_LINES,
  withLines,
} from '../../../../common/model/processes/runnerLog.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { amountText } from '../../../words/amounts.ts';
import type { Shown } from '../../../words/states.ts';
import { type Loaded, useLoaded } from '../../data/loaded.ts';
import { Block } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { TableHead } from '../../parts/tableHead.tsx';
import { drawnText } from '../../parts/text/drawnText.tsx';
import { Clock } from '../../parts/time.tsx';
import { inQuery } from '../../route/navigation.ts';
import { withQuery } from '../../route/route.ts';
import { useLogs } from './log/useLogs.ts';

const MARKS = {
  Waiting: 'pending',
  Skipped: 'stopping',
  Running: 'running',
  Succeeded: 'finished',
  Failed: 'failed',
  Killed: 'stopping',
  Lost: 'lost',
} as const satisfies Record<Row['state'], Shown['mark']>;

const COLUMNS = {
  Process: '',
  Run: '',
  State: '',
  CPU: '',
  Memory: '',
  Started: 'at-600',
  Ended: 'at-600',
  'Exit code': '',
  Note: '',
};

/** A link that narrows the page's log to a process or a run. */
const LogLink = ({ source, text }: { readonly source: string; readonly text: string }) => (
  <a
    class="link"
    aria-label={`${text}: log of ${source}`}
    href={
      location.pathname + withQuery(location.search, { process: source, since: 'all', tab: '' })
    }
  >
    {text}
  </a>
);

interface Extras {
  readonly hasLog: boolean;
  readonly usage?: ProcessUsage | undefined;
}

function RunRow({ row, hasLog, usage }: Extras & { readonly row: Row }) {
  const { name, run, state, startedMs, endedMs, exitCode, note = '' } = row;
  const used = state === 'Running' ? usage?.[`${name}/${run}`] : undefined;
  const isLinked = hasLog && run !== undefined;
  return (
    <tr aria-selected={[name, `${name}/${run}`].includes(inQuery('process'))}>
      <td class="mono">{isLinked ? <LogLink source={name} text={name} /> : name}</td>
      <td class="mono">
        {isLinked ? <LogLink source={`${name}/${run}`} text={`run ${run}`} /> : run}
      </td>
      <td>
        <State mark={MARKS[state]} label={state} />
      </td>
      <td class="mono">{used && amountText('cpus', used.cpuMillis)}</td>
      <td class="mono">{used && amountText('mem', used.memBytes)}</td>
      <td class="mono at-600">{startedMs === undefined ? null : <Clock at={startedMs} />}</td>
      <td class="mono at-600">{endedMs === undefined ? null : <Clock at={endedMs} />}</td>
      <td class="mono">{exitCode}</td>
      <td class="fill muted" title={note}>
        {drawnText(note)}
      </td>
    </tr>
  );
}

const Table = ({ rows, ...extras }: Extras & { readonly rows: readonly Row[] }) => (
  <table>
    <TableHead of={COLUMNS} />
    <tbody>
      {rows.map((row) => (
        <RunRow key={`${row.name}/${row.run}`} row={row} {...extras} />
      ))}
    </tbody>
  </table>
);

function UsageNote({ error, asOf, reload }: Loaded<ProcessUsage>) {
  if (error === undefined && asOf === undefined)
    return <p class="muted">Measuring CPU and memory …</p>;
  return (
    <p class="muted">
      {error === undefined ? (
        <>
          CPU and memory include child processes, as of <Clock at={asOf ?? 0} />.
        </>
      ) : (
        drawnText(`CPU and memory are not measured: ${error.message}.`)
      )}{' '}
      <button type="button" class="button plain" onClick={reload}>
        Measure again
      </button>
    </p>
  );
}

/** Follows the table in the task's log. */
function LiveProcesses({ task, pod }: { readonly task: string; readonly pod: Pod }) {
  const { running, terminated } =
    pod.status?.containerStatuses?.find(({ name }) => name === 'task')?.state ?? {};
  const source = `${task}/task`;
  const hasStarted = (running ?? terminated) !== undefined;
  const { buffer, pods } = useLogs(hasStarted ? [source] : [], false, '');
  const logged = withLines(
    [],
    buffer.lines.slice(-TABLE_WITHIN_LINES).map(({ line }) => line),
  );
  const rows = terminated === undefined ? logged : finalTable(logged, terminated.message);
  // Each measurement is an exec in the task, so it is repeated only when the user asks.
  const isMeasured = running !== undefined && rows.length > 0;
  const usage = useLoaded<ProcessUsage>(
    isMeasured ? `api/process-usage?pod=${task}&container=task` : undefined,
  );
  const adds = pod.metadata.annotations?.[RUNNER_ANNOTATION.adds];
  const whyEmpty =
    pods.get(source)?.state === 'refused'
      ? 'Their states are in the log, which cannot be read.'
      : 'The runner has not reported their states yet.';
  return (
    <Block title="Processes">
      {rows.length === 0 ? (
        <p class="empty">
          {processNamesOf(pod).join(', ')}. {whyEmpty}
        </p>
      ) : (
        <Table rows={rows} hasLog usage={usage.error ? undefined : usage.data} />
      )}
      {isMeasured ? <UsageNote {...usage} /> : null}
      {adds ? <p class="muted">The task's resources include {adds} for the runner.</p> : null}
    </Block>
  );
}

/** The runs of a task's processes. Once its Pod is gone, they come from the journal. */
export function Processes(props: {
  readonly task: string;
  readonly pod: Pod | undefined;
  readonly lastWords: string | null;
}) {
  const { task, pod, lastWords } = props;
  if (pod !== undefined)
    return processNamesOf(pod).length === 0 ? null : <LiveProcesses task={task} pod={pod} />;
  return lastWords === null || outcomeIn(lastWords) === undefined ? null : (
    <Block title="Processes">
      <Table rows={finalTable([], lastWords)} hasLog={false} />
    </Block>
  );
}
