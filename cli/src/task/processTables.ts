import { errorMessage } from '../../../common/model/errorMessage.ts';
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

/** Each table costs a read of a log. */
const MAX_TABLES = 5;

const COLUMNS: readonly Column<Row>[] = [
  ['PROCESS', ({ name }) => name],
  ['RUN', ({ run }) => run],
  ['STATE', ({ state }) => state],
  ['STARTED', ({ startedMs }) => startedMs && isoTime(startedMs)],
  ['ENDED', ({ endedMs }) => endedMs && isoTime(endedMs)],
  ['EXIT CODE', ({ exitCode }) => exitCode],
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
  return `${title}\n${rows.length === 0 ? whyEmpty : formatTable(COLUMNS, rows)}`;
}
