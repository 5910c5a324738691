import { shortList } from '../../../../common/explain/phrases.ts';
import { encodeIndexRanges, IndexRanges } from '../../../../common/model/indexRanges.ts';
import type { TaskGroup } from '../../../../common/model/job.ts';
import { MAX_NAMED_AGENTS } from '../../../../common/schema/crd/adhocJob.ts';
import type { PendingReport } from '../../placement/decidePendingReport.ts';
import type { AdhocJobFacts } from '../adhoc/decideAdhocJob.ts';
import { failuresByInstance } from '../adhoc/decideFailures.ts';
import type { AgentMatches } from './decidePerAgent.ts';

/**
 * Lists the agent of each instance, or says why there is no list. `name` is the name of the
 * ControllerRevision that stores the list.
 */
export type AgentList =
  | { readonly kind: 'stored'; readonly name: string; readonly agents: readonly string[] }
  | { readonly kind: 'lost'; readonly name: string }
  | { readonly kind: 'refused'; readonly why: string }
  | { readonly kind: 'empty' };

/** Holds the facts about agents that an AdhocJob with `perAgent` needs for its decisions. */
export interface AgentRun {
  readonly list: AgentList | undefined;
  readonly matches: AgentMatches;
  readonly exists: (agent: string) => boolean;
  readonly hasRoom: (agent: string) => boolean;
  readonly explain: (group: TaskGroup) => PendingReport;
}

export type AgentRunFacts = AdhocJobFacts & { readonly run?: AgentRun };

export interface RunAgent {
  readonly name: string;
  readonly instance: number;
  /** True if the task has ever failed on this agent, even before `mezzo job retry`. */
  readonly hasFailed: boolean;
}

/** The agents on which the task has not succeeded, by state. */
export type RunAgents = Readonly<
  Record<'failed' | 'placed' | 'waiting' | 'skipped', readonly RunAgent[]>
>;

/** Groups the agents of a run by state. `status` must already include the results of `tasks`. */
export function groupAgents(
  { tasks, coming, status }: Pick<AdhocJobFacts, 'tasks' | 'coming' | 'status'>,
  names: readonly string[],
  matches: AgentMatches,
): RunAgents {
  const finished = new IndexRanges(status.finished ?? '');
  const failed = new IndexRanges(status.failed ?? '');
  const failures = failuresByInstance({ tasks, status });
  const failedBefore = new IndexRanges(status.agents?.failedBefore ?? '');
  const placed = new Set(
    [...tasks.filter((task) => !task.terminal), ...coming].map(({ instance }) => instance),
  );
  const agents = [...finished.missing(names.length)].map((instance) => ({
    name: names[instance] ?? '',
    instance,
    hasFailed: failed.has(instance) || failures.has(instance) || failedBefore.has(instance),
  }));
  const groups = Object.groupBy(agents, ({ name, instance }) => {
    if (failed.has(instance)) return 'failed';
    if (placed.has(instance)) return 'placed';
    return matches.get(name)?.isOpen ? 'waiting' : 'skipped';
  });
  return { failed: [], placed: [], waiting: [], skipped: [], ...groups };
}

/** Returns the fields of `status.agents` that change during a run. */
export function agentsStatus(agents: RunAgents) {
  const failed = Object.values(agents)
    .flat()
    .filter(({ hasFailed }) => hasFailed);
  const failedBefore = encodeIndexRanges(failed.map(({ instance }) => instance));
  return { ...namedGroups(agents), ...(failed.length > 0 && { failedBefore }) };
}

const namedGroups = ({ failed, waiting, skipped }: RunAgents) =>
  Object.fromEntries(
    Object.entries({ failed, waiting, skipped })
      .filter(([, agents]) => agents.length > 0)
      .map(([state, agents]) => [
        state,
        { count: agents.length, names: agents.slice(0, MAX_NAMED_AGENTS).map(({ name }) => name) },
      ]),
  );

/** Returns a clause that names the first few agents, or none if there are no agents. */
export const naming = (
  words: string,
  agents: readonly Pick<RunAgent, 'name'>[],
): readonly string[] =>
  agents.length === 0 ? [] : [`${words} ${shortList(agents.map(({ name }) => name))}`];

/** Adds to the name of each agent the reason why the task cannot run there. */
export const withCauses = (skipped: readonly RunAgent[], { matches, exists }: AgentRun) =>
  skipped.map(({ name }) => {
    const why =
      matches.get(name)?.whyClosed ?? (exists(name) ? 'no longer matches' : 'was removed');
    return { name: `${name} (it ${why})` };
  });
