import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import { countText, numberText } from '../../../words/numbers.ts';
import type { Shown } from '../../../words/states.ts';
import { ActionButton } from '../../actions/actionButton.tsx';
import type { Action } from '../../actions/plan.ts';
import { deleted, rightTo, targetOf } from '../../actions/writes.ts';
import { useObjects } from '../../data/kube.ts';
import { now } from '../../data/now.ts';
import { zonedText } from '../../data/timeZone.ts';
import { Block, Head } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { Answer, Empty } from '../../parts/states.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { decideTimeLine, type Span } from './decideTimeLine.ts';
import { DrainNote } from './drainNote.tsx';

const PHASES: { readonly [phase: string]: Shown } = {
  Active: { mark: 'stopping', label: 'Active' },
  Scheduled: { mark: 'pending', label: 'Scheduled' },
  Done: { mark: 'finished', label: 'Done' },
};
/** Labels of the states of agents, in the order of the table. */
const AGENTS: { readonly [state: string]: Shown } = {
  Draining: { mark: 'stopping', label: 'draining' },
  Waiting: { mark: 'pending', label: 'waiting' },
  Frozen: { mark: 'stopping', label: 'frozen' },
  Drained: { mark: 'finished', label: 'tasks moved' },
  Released: { mark: 'running', label: 'released' },
};

/** Maximum number of agents listed per window. Agents that still have tasks come first. */
const MAX_AGENTS = 50;

const endOf = (window: MaintenanceWindowObject): Action => {
  const target = targetOf('MaintenanceWindow', window);
  return {
    name: 'end',
    title: 'End window',
    right: rightTo('delete', target),
    decide: () => ({
      changes: [{ what: 'window', before: target.name, after: 'deleted' }],
      warnings: [],
      ...deleted(target),
      done: `${target.name} has ended`,
      noUndo: 'create another window instead',
    }),
  };
};

const agentsText = ({ spec }: MaintenanceWindowObject): string =>
  spec.agents === undefined
    ? Object.entries(spec.selector ?? {})
        .map(([name, value]) => `${name}=${value}`)
        .join(', ')
    : spec.agents.length === 1
      ? (spec.agents[0] ?? '')
      : countText(spec.agents.length, 'node');

const Row = ({ span, now: at }: { readonly span: Span; readonly now: number }) => {
  const { window, startMs, endMs, left, width } = span;
  const phase = window.status?.phase ?? 'Scheduled';
  return (
    <tr>
      <td class="strong">{window.metadata.name}</td>
      <td>
        <State {...(PHASES[phase] ?? { mark: 'pending', label: phase })} />
      </td>
      <td class="at-900">
        {window.spec.mode === 'Freeze' ? 'Freeze' : 'Drain'} {agentsText(window)}
      </td>
      <td class="mono at-600">
        <Clock at={startMs} short />
      </td>
      <td class="wide">
        <div
          class="span"
          title={`${zonedText(startMs, now.value)} to ${zonedText(endMs, now.value)}`}
        >
          <i
            class={phase.toLowerCase()}
            style={{ left: `${left}%`, width: `${Math.max(0.4, width)}%` }}
          />
          <span style={{ left: `${at}%` }} />
        </div>
      </td>
      <td class="right">{phase === 'Done' ? null : <ActionButton action={endOf(window)} />}</td>
    </tr>
  );
};

/** The state of each agent of a window. */
const Agents = ({ window }: { readonly window: MaintenanceWindowObject }) => {
  const order = Object.keys(AGENTS);
  const agents = (window.status?.agents ?? []).toSorted(
    (left, right) => order.indexOf(left.state) - order.indexOf(right.state),
  );
  // In a drain, a frozen node still waits for its turn.
  const goal = window.spec.mode === 'Freeze' ? 'Frozen' : 'Drained';
  const done = agents.filter(({ state, otherPods }) => state === goal && !otherPods).length;
  return (
    <Block
      title={`${window.metadata.name}: ${numberText(done)} of ${countText(agents.length, 'node')} ready`}
    >
      <DrainNote window={window} />
      <table>
        <tbody>
          {agents.slice(0, MAX_AGENTS).map(({ name, state, tasksLeft, otherPods }) => (
            <tr key={name}>
              <td class="mono">
                <a data-row href={hrefOf(`agents/${name}`)}>
                  {name}
                </a>
              </td>
              <td>
                <State {...(AGENTS[state] ?? { mark: 'pending', label: state })} />
              </td>
              <td>{tasksLeft === 0 ? '' : `${countText(tasksLeft, 'task')} left`}</td>
              <td class="fill">{otherPods ? `${countText(otherPods, 'other Pod')} left` : ''}</td>
            </tr>
          ))}
        </tbody>
      </table>
      {agents.length <= MAX_AGENTS ? null : (
        <p class="muted">
          {countText(agents.length - MAX_AGENTS, 'more node', 'more nodes')}, further along than
          these.
        </p>
      )}
    </Block>
  );
};

export function MaintenancePage() {
  const answer = useObjects<MaintenanceWindowObject>(
    { kind: 'MaintenanceWindow' },
    { everyMs: 5_000 },
  );
  return (
    <>
      <Head title="Maintenance" />
      <Answer of={answer} what="Reading the windows">
        {({ items }) => {
          if (items.length === 0)
            return (
              <Empty title="No maintenance is planned">
                Freeze or drain nodes from their{' '}
                <a class="link" href={hrefOf('agents')}>
                  map
                </a>
                , or apply a MaintenanceWindow.
              </Empty>
            );
          const line = decideTimeLine(items, Date.now());
          return (
            <>
              <table>
                <thead>
                  <tr>
                    <th scope="col">Window</th>
                    <th scope="col">State</th>
                    <th scope="col" class="at-900">
                      What
                    </th>
                    <th scope="col" class="at-600">
                      From
                    </th>
                    <th scope="col" class="ends">
                      <span>{zonedText(line.fromMs, now.value, false)}</span>
                      <span>{zonedText(line.toMs, now.value, false)}</span>
                    </th>
                    <td />
                  </tr>
                </thead>
                <tbody>
                  {line.spans.map((span) => (
                    <Row key={span.window.metadata.name} span={span} now={line.now} />
                  ))}
                </tbody>
              </table>
              {line.spans
                .filter(({ window }) => window.status?.phase === 'Active')
                .map(({ window }) => (
                  <Agents key={window.metadata.name} window={window} />
                ))}
            </>
          );
        }}
      </Answer>
    </>
  );
}
