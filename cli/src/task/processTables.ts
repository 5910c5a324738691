import { errorMessage } from '../../../common/model/errorMessage.ts';
import { measureProcesses, type RunUsage } from '../../../common/model/inspect/processUsage.ts';
import { processNamesOf, RUNNER_ANNOTATION } from '../../../common/model/processes/runnerLayout.ts';
import {
  finalTable,
  type Row,
  TABLE_WITHIN_LINES,
  withLines,
} from '../../../common/model/processes/runnerLog.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { Cluster } from '../cluster.ts';
import { kubectl } from '../kubectl.ts';
import type { PodObject } from '../objects.ts';
import { type Column, formatTable } from '../table.ts';
import { kubectlExec } from './kubectlExec.ts';

/** Each table costs a read of a log, and an exec. */
const MAX_TABLES = 5;
const MEASURE_TIMEOUT_SECONDS = 15;

const COLUMNS: readonly Column<Row & Partial<RunUsage>>[] = [
  ['PROCESS', ({ name }) => name],
  ['RUN', ({ run }) => run],
  ['STATE', ({ state }) => state],
  ['STARTED', ({ startedMs }) => startedMs && isoTime(startedMs)],
  ['ENDED', ({ endedMs }) => endedMs && isoTime(endedMs)],
  ['EXIT CODE', ({ exitCode }) => exitCode],
  ['CPU', ({ cpuMillis }) => cpuMillis && `${cpuMillis}m`],
  ['MEM', ({ memBytes }) => memBytes && `${(memBytes / 2 ** 20).toFixed(1)}Mi`],
  ['NOTE', ({ note }) => note],
];

/** Returns a paragraph for each of the newest tasks whose processes have started. */
export async function processTables(
  cluster: Cluster,
  pods: readonly PodObject[],
): Promise<readonly string[]> {
  const started = pods.filter((pod) => {
    const state = containerStateOf(pod);
    return processNamesOf(pod).length > 0 && state !== undefined && state.waiting === undefined;
  });
  const newest = started
    .toSorted((left, right) => createdOf(right).localeCompare(createdOf(left)))
    .slice(0, MAX_TABLES);
  const shown = started.filter((pod) => newest.includes(pod));
  const tables = await Promise.all(shown.map((pod) => tableOf(cluster, pod)));
  return shown.length === started.length
    ? tables
    : [
        ...tables,
        `processes are shown for the newest ${MAX_TABLES} of ${started.length} tasks; --instance chooses others`,
      ];
}

const createdOf = ({ metadata }: PodObject): string => metadata.creationTimestamp ?? '';

const containerStateOf = ({ status }: PodObject) =>
  status?.containerStatuses?.find(({ name }) => name === 'task')?.state;

async function tableOf(cluster: Cluster, pod: PodObject): Promise<string> {
  const { name, annotations } = pod.metadata;
  const adds = annotations?.[RUNNER_ANNOTATION.adds];
  const title = `processes of ${name}${adds ? ` (their runner adds ${adds})` : ''}:`;
  const args = cluster.argsOf('logs', name, '--container=task', `--tail=${TABLE_WITHIN_LINES}`);
  const { logged, whyEmpty } = await kubectl(args).then(
    (log) => ({
      logged: withLines([], log.split('\n')),
      whyEmpty: 'the log has no table yet; try again within a minute',
    }),
    (error: unknown) => ({
      logged: [],
      whyEmpty: `the log cannot be read: ${errorMessage(error)}`,
    }),
  );
  const end = containerStateOf(pod)?.terminated;
  const rows = end === undefined ? logged : finalTable(logged, end.message);
  return `${title}\n${rows.length === 0 ? whyEmpty : await withUsage(cluster, name, rows)}`;
}

async function withUsage(cluster: Cluster, pod: string, rows: readonly Row[]): Promise<string> {
  if (rows.every(({ state }) => state !== 'Running')) return formatTable(COLUMNS, rows);
  try {
    const target = { pod, container: 'task', timeoutSeconds: MEASURE_TIMEOUT_SECONDS };
    const usage = await measureProcesses(kubectlExec(cluster, target));
    return formatTable(
      COLUMNS,
      rows.map((row) => ({ ...row, ...usage[`${row.name}/${row.run}`] })),
    );
  } catch (error) {
    return `${formatTable(COLUMNS, rows)}\nCPU and memory are not measured: ${errorMessage(error)}`;
  }
}
