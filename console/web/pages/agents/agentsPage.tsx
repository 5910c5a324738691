import { DEFAULT_POOL } from '../../../../common/model/pools.ts';
import { requestedText } from '../../../words/figures.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import { agentShown } from '../../../words/states.ts';
import { ActionButtons } from '../../actions/actionButton.tsx';
import { agentActions } from '../../actions/agentActions.ts';
import { useFiltered } from '../../data/filtered.ts';
import { tableRevision } from '../../data/live.ts';
import { jobsOf, useOwnTasks } from '../../data/ownTasks.ts';
import { Bar } from '../../parts/bar.tsx';
import { barAmounts } from '../../parts/decideBar.ts';
import { Chip, FilterBar } from '../../parts/filterBar.tsx';
import { type Column, Grid } from '../../parts/grid/grid.tsx';
import { Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { Mark, State } from '../../parts/mark.tsx';
import { Partly } from '../../parts/partly.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { Empty } from '../../parts/states.tsx';
import { inQuery, setQuery } from '../../route/navigation.ts';
import { hrefOf } from '../../route/route.ts';
import { AgentMap } from './agentMap.tsx';
import { type AgentRow, agentRank, COLOURS, type Colour, heatOf } from './agentState.ts';

const AgentBar = ({ of, resource }: { readonly of: AgentRow; readonly resource: string }) => (
  <Bar resource={resource} total={of.figures?.total[resource] ?? 0} {...barAmounts(of, resource)} />
);

const COLUMNS: readonly Column<AgentRow>[] = [
  {
    name: 'agent',
    title: 'Node',
    sort: ({ agent }) => agent,
    cell: ({ agent }) => (
      <RowLink mono href={hrefOf(`agents/${agent}`)}>
        {agent}
      </RowLink>
    ),
  },
  {
    name: 'state',
    title: 'State',
    width: 170,
    narrow: 150,
    sort: agentRank,
    cell: (agent) => <State {...agentShown(agent)} />,
  },
  {
    name: 'tasks',
    title: 'Tasks',
    width: 70,
    narrow: 50,
    right: true,
    down: true,
    sort: ({ tasks }) => tasks,
    cell: ({ tasks }) => numberText(tasks),
  },
  ...(['cpus', 'mem'] as const).flatMap((resource): readonly Column<AgentRow>[] => [
    {
      name: resource,
      title: resource === 'cpus' ? 'CPU requested' : 'Memory requested',
      width: 140,
      right: true,
      from: 1100,
      down: true,
      sort: (row) => heatOf(row, resource) ?? 0,
      cell: ({ figures }) => requestedText(figures, resource),
    },
    {
      name: `${resource}Bar`,
      title: 'Usage',
      width: 150,
      from: resource === 'cpus' ? 600 : 1280,
      open: true,
      cell: (row) => <AgentBar of={row} resource={resource} />,
    },
  ]),
];

const poolText = ({ pool }: AgentRow): string => pool ?? DEFAULT_POOL.name;
/** The pool takes the room of the last bar, so that the agent's name keeps its own. */
const COLUMNS_WITH_POOL = COLUMNS.slice(0, -1).toSpliced(1, 0, {
  name: 'pool',
  title: 'Pool',
  width: 150,
  from: 1280,
  sort: poolText,
  cell: poolText,
});

/** The selected agent with its actions. */
function Chosen({ row }: { readonly row: AgentRow }) {
  const { tasks } = useOwnTasks('agent', row.agent);
  const jobs = jobsOf(tasks);
  return (
    <div class="chosen">
      <span>
        <span class="strong mono">{row.agent}</span> <State {...agentShown(row)} />
      </span>
      <span class="measure">
        <AgentBar of={row} resource="cpus" />
      </span>
      <span>{requestedText(row.figures, 'cpus')} CPU</span>
      <span>{countText(row.tasks, 'task')}</span>
      <span class="muted cut at-900">{jobs.slice(0, 6).join(', ')}</span>
      <ActionButtons of={agentActions({ ...row, pods: tasks, nowMs: Date.now() })} />
      <a class="button" href={hrefOf(`agents/${row.agent}`)}>
        Open
      </a>
    </div>
  );
}

const MapLegend = ({ colour }: { readonly colour: Colour }) => (
  <div class="legend">
    <span>
      0 %&nbsp;
      {[0, 1, 2, 3, 4, 5].map((heat) => (
        <i key={heat} class="heat" style={{ background: `var(--heat${heat})` }} />
      ))}
      &nbsp;100 %
    </span>
    {colour === 'unused' || colour === 'gpus' ? (
      <span>
        <span class="swatch hollow" />
        {colour === 'unused' ? 'use not measured' : 'no GPUs'}
      </span>
    ) : null}
    <span>
      <Mark name="lost" />
      does not answer
    </span>
    <span>
      <Mark name="stopping" />
      closed: maintenance, frozen, cordoned
    </span>
  </div>
);

function AgentsMap({ rows }: { readonly rows: readonly AgentRow[] }) {
  const given = inQuery('colour', 'cpus');
  const colour = Object.hasOwn(COLOURS, given) ? (given as Colour) : 'cpus';
  const chosen = inQuery('agent');
  const row = rows.find(({ agent }) => agent === chosen);
  return (
    <>
      {row === undefined ? null : <Chosen key={row.agent} row={row} />}
      <AgentMap
        agents={rows}
        colour={colour}
        chosen={chosen}
        choose={(agent) => setQuery({ agent: agent === chosen ? '' : agent })}
      />
      <MapLegend colour={colour} />
    </>
  );
}

const marked = (rows: readonly AgentRow[], mark: string): number =>
  rows.filter((row) => agentShown(row).mark === mark).length;

/** Formats the agent counts: `5,000 · 9 do not answer · 38 closed`. */
function countsOf(rows: readonly AgentRow[], all: number): string {
  const [lost, closed] = [marked(rows, 'lost'), marked(rows, 'stopping')];
  return [
    rows.length === all ? numberText(all) : `${numberText(rows.length)} of ${numberText(all)}`,
    ...(lost === 0 ? [] : [`${numberText(lost)} do not answer`]),
    ...(closed === 0 ? [] : [`${numberText(closed)} closed`]),
  ].join(' · ');
}

/** Fewer agents are shown as a table at first, because it has room for their names. */
const MIN_MAP_AGENTS = 20;

export function AgentsPage() {
  const { rows, all, faults } = useFiltered('agents');
  const usual = all < MIN_MAP_AGENTS ? 'table' : 'map';
  const isTable = inQuery('view', usual) === 'table';
  return (
    <>
      <Head title="Nodes" about={rows && countsOf(rows, all)} />
      <FilterBar example="zone:eu1-a gpus:8" faults={faults}>
        <nav class="chips" aria-label="View">
          <Chip name="view" value="map" usual={usual}>
            Map
          </Chip>
          <Chip name="view" value="table" usual={usual}>
            Table
          </Chip>
        </nav>
        {isTable ? null : (
          <nav class="chips second" aria-label="What the colours mean">
            {Object.entries(COLOURS).map(([name, text]) => (
              <Chip key={name} name="colour" value={name} usual="cpus">
                {text}
              </Chip>
            ))}
          </nav>
        )}
      </FilterBar>
      <Partly table="agents" />
      {rows === undefined ? (
        <LoadingRows what="Loading nodes" />
      ) : all === 0 ? (
        <Empty title="There are no nodes, or none that you may see">
          A node appears here once Mezzo's node agent runs on it:{' '}
          <code>kubectl -n mezzo-system get ds</code>
        </Empty>
      ) : rows.length === 0 ? (
        <Empty title="No node matches the filter" />
      ) : isTable ? (
        <Grid
          label="Nodes"
          rows={rows}
          revision={tableRevision('agents')}
          keyOf={({ agent }) => agent}
          columns={rows.some(({ pool }) => pool) ? COLUMNS_WITH_POOL : COLUMNS}
          usual={{ value: agentRank }}
        />
      ) : (
        <AgentsMap rows={rows} />
      )}
    </>
  );
}
