import type { JobGraph } from '../../../../../common/model/dependencies/jobGraph.ts';
import type { Round } from '../../../../../common/model/dependencies/round.ts';
import { parseJobKey } from '../../../../../common/model/keys.ts';
import { useRows } from '../../../data/live.ts';
import { zonedText } from '../../../data/timeZone.ts';
import { Chip } from '../../../parts/filterBar.tsx';
import { Block } from '../../../parts/layout.tsx';
import { Partly } from '../../../parts/partly.tsx';
import { inQuery, setQuery } from '../../../route/navigation.ts';
import { Drawing } from './drawing.tsx';
import { graphOfRows, roundKey } from './graphOfRows.ts';
import { StepDetails } from './stepDetails.tsx';
import { StepTable } from './stepTable.tsx';
import { countsText } from './stepWords.ts';

/** A larger graph is only listed. */
const MAX_DRAWN = 200;
const MAX_ROUNDS = 300;

const roundLabel = (round: Round): string =>
  round.kind === 'scheduled' ? zonedText(round.atMs, Date.now(), false) : `manual run ${round.run}`;

function RoundChoice({ graph, isRun }: { readonly graph: JobGraph; readonly isRun: boolean }) {
  if (graph.round === undefined) return null;
  const asked = inQuery('round');
  const isShown = asked === roundKey(graph.round);
  const usual = isRun ? 'This run' : 'Newest';
  return (
    <>
      <label class="check">
        Scheduled time
        <select
          class="field"
          value={isShown ? asked : ''}
          onChange={({ currentTarget }) => setQuery({ round: currentTarget.value, step: '' })}
        >
          <option value="">{isShown ? usual : `${usual}: ${roundLabel(graph.round)}`}</option>
          {graph.rounds.slice(0, MAX_ROUNDS).map(({ round }) => (
            <option key={roundKey(round)} value={roundKey(round)}>
              {roundLabel(round)}
            </option>
          ))}
        </select>
      </label>
      {isShown || asked === '' ? null : (
        <span role="status">No run of the chosen time is kept.</span>
      )}
    </>
  );
}

/** The graph of a job, with the details of one step: at first a failed one, or else the job. */
export function GraphBlock({ job }: { readonly job: string }) {
  const rows = useRows('jobs');
  const graph = graphOfRows(rows?.values() ?? [], job, inQuery('round'));
  if (graph === undefined) return null;
  const { nodes } = graph;
  const cron = rows?.get(job)?.run?.of;
  const { kind, namespace, name } = parseJobKey(cron ?? job);
  const own = nodes.find(({ id }) => id === `${kind}/${name}`);
  const failed = own?.state === 'Failed' ? own : nodes.find(({ state }) => state === 'Failed');
  const step = nodes.find(({ id }) => id === inQuery('step')) ?? failed ?? own;
  const isDrawable = nodes.length <= MAX_DRAWN;
  const Steps = isDrawable && inQuery('steps') !== 'table' ? Drawing : StepTable;
  return (
    <Block title={`Dependencies: ${countsText(nodes)}`}>
      <div class="filter graph-choices">
        <RoundChoice graph={graph} isRun={cron !== undefined} />
        {isDrawable ? (
          <nav class="chips" aria-label="View of the dependencies">
            <Chip name="steps" value="graph" usual="graph">
              Graph
            </Chip>
            <Chip name="steps" value="table" usual="graph">
              Table
            </Chip>
          </nav>
        ) : null}
      </div>
      <Steps
        key={`${job} ${inQuery('round')}`}
        nodes={nodes}
        selected={step?.id ?? ''}
        select={(id) => setQuery({ step: id })}
      />
      {step === undefined ? null : <StepDetails node={step} namespace={namespace} />}
      {nodes.some(({ state }) => state === 'Missing') ? <Partly table="jobs" /> : null}
    </Block>
  );
}
