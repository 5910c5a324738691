import type { AgentId } from '../../../common/model/ids.ts';
import { addCount } from '../../../common/model/memo.ts';
import type { FitContext } from './fitChecks.ts';

/**
 * Counts the tasks of one job per agent, and per value of an attribute such as the zone. Spreading and
 * `MaxPerValue` constraints read these counts. An attribute is counted when it is first asked for.
 */
export class JobSpread {
  readonly #attributesOf: FitContext['attributesOf'];
  readonly #byAgent = new Map<AgentId, number>();
  readonly #byValue = new Map<string, Map<string | undefined, number>>();

  constructor(agents: readonly AgentId[], attributesOf: FitContext['attributesOf']) {
    this.#attributesOf = attributesOf;
    for (const agent of agents) this.change(agent, 1);
  }

  change(agent: AgentId, by: 1 | -1): void {
    addCount(this.#byAgent, agent, by);
    for (const [attribute, counts] of this.#byValue)
      addCount(counts, this.#attributesOf(agent)[attribute], by);
  }

  on(agent: AgentId): number {
    return this.#byAgent.get(agent) ?? 0;
  }

  /** Returns the agent that has all tasks, if there is one. Each entry of `ignored` takes one task away. */
  onlyAgent(ignored: readonly AgentId[]): AgentId | undefined {
    const counts = new Map(this.#byAgent);
    for (const agent of ignored) addCount(counts, agent, -1);
    const agents = [...counts].flatMap(([agent, tasks]) => (tasks > 0 ? [agent] : []));
    return agents.length === 1 ? agents[0] : undefined;
  }

  perValue(attribute: string, value: string): number {
    return (this.#byValue.get(attribute) ?? this.#count(attribute)).get(value) ?? 0;
  }

  #count(attribute: string): Map<string | undefined, number> {
    const counts = new Map<string | undefined, number>();
    for (const [agent, tasks] of this.#byAgent)
      addCount(counts, this.#attributesOf(agent)[attribute], tasks);
    this.#byValue.set(attribute, counts);
    return counts;
  }
}
