import type { ComponentChildren } from 'preact';
import { isProgressCondition } from '../../../../common/model/progress.ts';
import type {
  AgentObject,
  MaintenanceWindowObject,
  ReservationObject,
} from '../../../../common/schema/mezzoKinds.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { excessOn } from '../../../resources.ts';
import {
  amountText,
  orderedResources,
  resourceName,
  resourcesText,
} from '../../../words/amounts.ts';
import { freeText, requestedText } from '../../../words/figures.ts';
import { ownTasksOn } from '../../../words/guests.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { reasonText } from '../../../words/reasons.ts';
import { agentShown } from '../../../words/states.ts';
import { durationText, timeOf } from '../../../words/times.ts';
import { ActionButtons } from '../../actions/actionButton.tsx';
import { activateActions } from '../../actions/activateActions.ts';
import { agentActions } from '../../actions/agentActions.ts';
import { keptOnEach } from '../../data/keptOnEach.ts';
import { useObject, useObjects } from '../../data/kube.ts';
import { useRows } from '../../data/live.ts';
import { now } from '../../data/now.ts';
import { type OwnTasks, useOwnTasks } from '../../data/ownTasks.ts';
import { Bar, BarLegend } from '../../parts/bar.tsx';
import { HistoryChart } from '../../parts/chart/historyChart.tsx';
import { barAmounts } from '../../parts/decideBar.ts';
import { Block, Fact, Facts, Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { State } from '../../parts/mark.tsx';
import { Answer, Empty, Loading } from '../../parts/states.tsx';
import { type Part, Tabs } from '../../parts/tabs.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Age } from '../../parts/time.tsx';
import { YamlView } from '../../parts/yaml/yamlView.tsx';
import { hrefOf, type PageProps } from '../../route/route.ts';
import { DrainNote } from '../maintenance/drainNote.tsx';
import { TASK_COLUMNS } from '../tasks/taskColumns.tsx';
import { TaskGrid } from '../tasks/taskGrid.tsx';
import type { AgentRow } from './agentState.ts';
import { Hardware } from './hardware.tsx';

/** Task columns without the agent column, which would be the same in every row. */
const COLUMNS = TASK_COLUMNS.filter(({ name }) => name !== 'agent');
const OFTEN = { everyMs: 5_000 };

const Place = ({ of: { pool, zone, rack } }: { readonly of: AgentRow }) => (
  <>
    <a href={hrefOf('agents')}>Nodes</a>
    {pool === undefined ? null : (
      <>
        {' / '}
        <a href={hrefOf('pools', { pool })}>pool {pool}</a>
      </>
    )}
    {zone === undefined ? null : (
      <>
        {' / '}
        <a href={hrefOf('agents', { q: `zone:${zone}` })}>{zone}</a>
      </>
    )}
    {rack === undefined ? null : (
      <>
        {' / '}
        <a href={hrefOf('agents', { q: `rack:${rack}` })}>{rack}</a>
      </>
    )}
  </>
);

const Amounts = ({ row }: { readonly row: AgentRow }) => (
  <section>
    <table>
      <tbody>
        {orderedResources(row.figures?.total ?? {}, excessOn(row)).map((name) => {
          const total = row.figures?.total[name] ?? 0;
          const excess = excessOn(row)[name];
          return (
            <tr key={name}>
              <td class="strong">{resourceName(name)}</td>
              <td class="right">{requestedText(row.figures, name)}</td>
              <td class="wide">
                <Bar resource={name} total={total} {...barAmounts(row, name)} />
              </td>
              {excess === undefined ? (
                <td class="right at-600">{row.figures && freeText(row.figures, name)}</td>
              ) : (
                <td class="right">
                  <State mark="failed" label={`${amountText(name, excess)} over-allocated`} />
                </td>
              )}
            </tr>
          );
        })}
      </tbody>
    </table>
    <BarLegend />
  </section>
);

const Conditions = ({ agent }: { readonly agent: AgentObject }) => (
  <table>
    <tbody>
      {(agent.status?.conditions ?? [])
        .filter((condition) => !isProgressCondition(condition))
        .map(({ type, status, reason, message, lastTransitionTime }) => (
          <tr key={type}>
            <td class="strong">{reasonText(type)}</td>
            <td>
              <State
                mark={status === 'True' ? 'running' : status === 'False' ? 'failed' : 'lost'}
                label={reasonText(reason)}
              />
            </td>
            <td>
              <Age at={Date.parse(lastTransitionTime)} />
            </td>
            <td class="fill muted" title={message}>
              {messageText(message)}
            </td>
          </tr>
        ))}
    </tbody>
  </table>
);

const Lent = ({ agent }: { readonly agent: AgentObject }) => {
  const { revocablePublished, agentHeartbeat } = agent.status ?? {};
  const reportedMs = timeOf(agentHeartbeat);
  const { cpus = 0, mem = 0 } = parseResources(revocablePublished);
  return (
    <Facts>
      <Fact name="Revocable capacity">
        {amountText('cpus', cpus)} CPU{mem === 0 ? null : `, ${amountText('mem', mem)} of memory`}
      </Fact>
      {reportedMs === undefined ? null : (
        <Fact name="Last report of the node agent">
          <Age at={reportedMs} /> ago
        </Fact>
      )}
    </Facts>
  );
};

function Tasks({ tasks, revision }: OwnTasks) {
  if (tasks === undefined) return <Loading />;
  if (tasks.size === 0) return <Empty title="No task runs here" />;
  return <TaskGrid rows={tasks} revision={revision} columns={COLUMNS} />;
}

/** Loads the full Agent object, which has more fields than its row. */
function Details(props: {
  readonly row: AgentRow;
  readonly children: (agent: AgentObject) => ComponentChildren;
}) {
  const { agent: name, closed } = props.row;
  const when = { version: closed, everyMs: 15_000 };
  const answer = useObject<AgentObject>({ kind: 'Agent', name }, when);
  return <Answer of={answer}>{props.children}</Answer>;
}

const partsOf = (row: AgentRow, own: OwnTasks): readonly Part[] => [
  { name: 'tasks', title: `Tasks ${numberText(row.tasks)}`, show: () => <Tasks {...own} /> },
  {
    name: 'hardware',
    title: 'Hardware',
    show: () => <Details row={row}>{(agent) => <Hardware agent={agent} />}</Details>,
  },
  {
    name: 'conditions',
    title: 'Conditions',
    show: () => (
      <Details row={row}>
        {(agent) => (
          <>
            <Lent agent={agent} />
            <Conditions agent={agent} />
          </>
        )}
      </Details>
    ),
  },
  {
    name: 'yaml',
    title: 'YAML',
    show: () => <Details row={row}>{(agent) => <YamlView object={agent} />}</Details>,
  },
];

export function AgentPage({ params }: PageProps) {
  const { agent: name = '' } = params;
  const rows = useRows('agents');
  const row = rows?.get(name);
  const own = useOwnTasks('agent', name);
  if (rows === undefined)
    return (
      <>
        <Head title={name} />
        <LoadingRows what="Loading the node" />
      </>
    );
  if (row === undefined)
    return (
      <Empty isPage title={`There is no node ${name}, or you may not see it`}>
        <a class="link" href={hrefOf('agents')}>
          All nodes
        </a>
      </Empty>
    );
  const actions = agentActions({ ...row, pods: own.tasks, nowMs: Date.now() });
  return (
    <>
      <Head
        title={name}
        place={<Place of={row} />}
        about={
          <>
            <State {...agentShown(row)} />
            <ReplacedIn row={row} />
          </>
        }
      >
        {row.closed === undefined ? null : <ActivateButtons name={name} />}
        <ActionButtons of={actions} />
      </Head>
      {row.closed === undefined ? null : <Drains name={name} />}
      <Amounts row={row} />
      <HistoryChart of={`agent:${name}`} limit={row.figures?.total ?? {}} />
      <ReservedHere agent={name} />
      <Tabs of={partsOf(row, own)} />
    </>
  );
}

function ActivateButtons({ name }: { readonly name: string }) {
  const agent = useObject<AgentObject>({ kind: 'Agent', name }, OFTEN).data;
  const windows = useObjects<MaintenanceWindowObject>({ kind: 'MaintenanceWindow' }, OFTEN).data;
  return agent === undefined ? null : (
    <ActionButtons of={activateActions(agent, windows?.items ?? [], Date.now())} />
  );
}

/** Says what the drains of a node wait for, and which Pods they leave there. */
function Drains({ name }: { readonly name: string }) {
  const { data } = useObjects<MaintenanceWindowObject>({ kind: 'MaintenanceWindow' }, OFTEN);
  return data?.items
    .filter(({ status }) => status?.agents?.some((agent) => agent.name === name))
    .map((window) => <DrainNote key={window.metadata.name} window={window} />);
}

/** Time left until the tasks on an unresponsive agent are replaced. */
function ReplacedIn({ row }: { readonly row: AgentRow }) {
  const [{ lostAt }, tasks] = [row, ownTasksOn(row)];
  if (lostAt === undefined || tasks === 0) return null;
  const left = lostAt - now.value;
  return (
    <>
      ; {row.guests ? `${tasks} of its tasks` : `its ${countText(tasks, 'task')}`}{' '}
      {tasks === 1 ? 'is' : 'are'} replaced
      {left > 0 ? ` in ${durationText(left)}` : ' now'}
    </>
  );
}

/** Reservations on an agent. Renders nothing for users who may not list them. */
function ReservedHere({ agent }: { readonly agent: string }) {
  const { data } = useObjects<ReservationObject>({ kind: 'Reservation' }, { everyMs: 60_000 });
  const here = data?.items.filter(({ status }) => status?.agents?.includes(agent)) ?? [];
  return here.length === 0 ? null : (
    <Block title="Reserved here">
      <table>
        <tbody>
          {here.map((reservation) => (
            <tr key={reservation.metadata.name}>
              <td class="strong">{reservation.metadata.name}</td>
              <td>
                <a href={hrefOf(`roles/${reservation.spec.role}`)}>{reservation.spec.role}</a>
              </td>
              <td>{resourcesText(keptOnEach(reservation))}</td>
              <td class="fill muted">
                {reservation.spec.volume === undefined ? '' : 'includes a volume'}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </Block>
  );
}
