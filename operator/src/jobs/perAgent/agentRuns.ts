import { z } from 'zod';
import { desiredInstances, isPerAgent } from '../../../../common/model/desiredInstances.ts';
import { shortHash } from '../../../../common/model/hash.ts';
import { agentId } from '../../../../common/model/ids.ts';
import { LABEL } from '../../../../common/model/labels.ts';
import { lazy } from '../../../../common/model/memo.ts';
import { isKubeError, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import { CONTROLLER_REVISIONS } from '../../../../common/schema/kubeKinds.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { failedCheck } from '../../placement/fitChecks.ts';
import type { Watch } from '../../runtime/controller.ts';
import { explainRefusal } from '../../runtime/explainRefusal.ts';
import { REFUSALS } from '../../runtime/refusalCodes.ts';
import { explainWaiting } from '../../scheduler/answers/explainWaiting.ts';
import { simulateAll } from '../../scheduler/obstacles/simulate.ts';
import type { AdhocJobFacts } from '../adhoc/decideAdhocJob.ts';
import { checkTemplates } from '../shared/checkTemplates.ts';
import { groupOf } from '../shared/groupOf.ts';
import { hasEnded } from '../shared/isStarting.ts';
import type { JobContext } from '../shared/jobContext.ts';
import { jobOwner } from '../shared/jobOwner.ts';
import { MatchingAgents } from './matchingAgents.ts';
import type { AgentList, AgentRunFacts } from './runAgents.ts';

const StoredList = z.object({ data: z.object({ agents: z.array(z.string().max(253)).min(1) }) });

/**
 * Chooses and remembers the agents of AdhocJobs with `perAgent`. Instance N belongs to the Nth agent
 * of the list, so the rules that run an instance once also run the task once on each agent.
 * The list is too long for a status. It is stored in a ControllerRevision, which is immutable and has
 * a name that follows from the job, so that all leaders use the same list.
 */
export class AgentRuns {
  readonly #context: JobContext;
  readonly #matching: MatchingAgents;
  readonly #lists = new Map<string, Extract<AgentList, { kind: 'stored' }>>();

  constructor(context: JobContext) {
    this.#context = context;
    this.#matching = new MatchingAgents(context.world, () => [...this.#lists.keys()]);
  }

  get watches(): readonly Watch[] {
    return this.#matching.watches;
  }

  forget(key: string): void {
    this.#lists.delete(key);
  }

  /**
   * Returns the job's list of agents, and creates it on the first call. A job that has ended or
   * still waits for its parents needs no list.
   */
  async listOf(key: string, job: AdhocJobObject): Promise<AgentList | undefined> {
    const { metadata, spec, status: { agents, after } = {} } = job;
    const waits = agents === undefined && (spec.after ?? []).length > 0 && after?.state !== 'Met';
    if (!isPerAgent(job) || hasEnded(job) || waits) {
      this.forget(key);
      return undefined;
    }
    const name = agents?.list ?? `${metadata.name}-${shortHash(metadata.uid ?? '')}-agents`;
    const known = this.#lists.get(key);
    if (known?.name === name) return known;
    const list =
      (await this.#read(job, name)) ??
      (agents ? { kind: 'lost', name } : await this.#create(job, name));
    if (list.kind === 'stored') this.#lists.set(key, list);
    return list;
  }

  async #read(
    { metadata: { namespace = '' } }: KubeObject,
    name: string,
  ): Promise<AgentList | undefined> {
    try {
      const object = await this.#context.kube.get(CONTROLLER_REVISIONS, { namespace, name });
      const agents = StoredList.safeParse(object).data?.data.agents;
      return agents === undefined ? { kind: 'lost', name } : { kind: 'stored', name, agents };
    } catch (error) {
      if (!isKubeError(error, 'notFound')) throw error;
      return undefined;
    }
  }

  async #create(job: AdhocJobObject, name: string): Promise<AgentList> {
    // Admission may add a node selector or tolerations, which change the agents that match.
    const { trial } = await checkTemplates({ ...this.#context, kind: 'AdhocJob' }, job, {});
    const group = groupOf('AdhocJob', job, { world: this.#context.world, trial });
    const agents = [...this.#matching.of(group)]
      .flatMap(([agent, { isOpen, whyClosed }]) => (isOpen || whyClosed ? agent : []))
      .toSorted();
    if (agents.length === 0) return { kind: 'empty' };
    const { namespace = '', uid = '' } = job.metadata;
    const ownerReferences = [jobOwner('AdhocJob', job.metadata)];
    const metadata = { name, namespace, labels: { [LABEL.jobUid]: uid }, ownerReferences };
    try {
      await this.#context.kube.create(CONTROLLER_REVISIONS, {
        metadata,
        revision: 1,
        data: { agents },
      });
      return { kind: 'stored', name, agents };
    } catch (error) {
      if (!isKubeError(error, 'alreadyExists', ...REFUSALS)) throw error;
      return (await this.#read(job, name)) ?? { kind: 'refused', why: explainRefusal(error) };
    }
  }

  /** Adds the agents to the facts of a job with `perAgent`. `spec.instances` is then their number. */
  gather(facts: AdhocJobFacts, list: AgentList | undefined): AgentRunFacts {
    if (!isPerAgent(facts)) return facts;
    const { world, snapshot, lateCreates, preemption } = this.#context;
    const { nowMs, group, pendingSinceMs: sinceMs } = facts;
    const { preemptions = [], gathering } = facts.status;
    const cluster = { world, snapshot, nowMs, coming: lateCreates.coming };
    const simulation = lazy(() => simulateAll(cluster, group));
    const instances = list?.kind === 'stored' ? list.agents.length : desiredInstances(facts);
    return {
      ...facts,
      spec: { ...facts.spec, instances },
      run: {
        list,
        matches: list ? this.#matching.of(group) : new Map(),
        exists: (name) => world.nodes.get({ name }) !== undefined,
        hasRoom: (name) => {
          const host = simulation().hostOn(agentId(name));
          return host !== undefined && !failedCheck(host, simulation().contextOf(group));
        },
        explain: (pinned) =>
          explainWaiting(cluster, { group: pinned, sinceMs, preemptions, gathering, preemption }),
      },
    };
  }
}
