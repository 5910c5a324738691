import { JOBS_FRAMEWORK } from '../../../../common/model/ids.ts';
import type { JobFault, PendingTask, TaskGroup } from '../../../../common/model/job.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { Allocation, AllocatorAgent } from '../../allocator/types.ts';
import { roleTableOf } from '../../capacity/roleTable.ts';
import type { SchedulingLoop } from '../../offers/scheduling.ts';
import type { Placement } from '../../placement/decideMatch.ts';
import {
  decidePendingReport,
  type JudgedAgents,
  judgeAgents,
  type PendingReportInput,
} from '../../placement/decidePendingReport.ts';
import { decideStarts } from '../../placement/decideStarts.ts';
import { groupPlacement } from '../../placement/groupPlacement.ts';
import { refusalsOf } from '../../placement/refusals.ts';
import type { World } from '../../runtime/world.ts';
import { preemptsFromMs } from '../../scheduler/mayPreempt.ts';
import type { PreemptionController } from '../../scheduler/preemption/preemptionController.ts';
import { podTemplateOf } from '../../tasks/podTemplateOf.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { type ClaimsVerdict, withClaims } from '../claims/decideClaims.ts';
import { gatherClaims } from '../claims/gatherClaims.ts';
import { decideJobFault } from '../shared/decideJobFault.ts';
import { type LateCreates, reportInput, tasksOf } from '../shared/gatherJob.ts';
import { groupOf } from '../shared/groupOf.ts';
import { hostnameOf } from '../shared/hostnameOf.ts';
import type { ImaginedJob, WhatIf } from './types.ts';

export interface WhatIfOptions {
  readonly world: World;
  /** Reads the claims that the template names. */
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly scheduling: Pick<SchedulingLoop, 'snapshot' | 'podPlaces' | 'cluster'>;
  readonly preemption: Pick<PreemptionController, 'propose'>;
  readonly lateCreates: LateCreates;
}

/**
 * Maximum number of instances to evaluate, because each is compared with every agent that has room.
 */
const MAX_EVALUATED_INSTANCES = 100;

/**
 * Predicts what the cluster would do with a job now, using the same functions as for existing jobs.
 */
export async function whatIf(options: WhatIfOptions, imagined: ImaginedJob): Promise<WhatIf> {
  const { world, clock } = options;
  const { kind, job, mayReadClaims, hidesOtherNamespaces = false } = imagined;
  const { namespace = '', uid } = job.metadata;
  const claims = mayReadClaims ? await gatherClaims(options, namespace, job.spec) : undefined;
  const group = withClaims(groupOf(kind, job), claims);
  // The caller chooses the uid, but was authorized only for this namespace.
  const tasks = tasksOf(world, uid ?? '').filter(({ pod }) => pod.metadata.namespace === namespace);
  const live = tasks.filter((task) => !task.terminal);
  const wanted = Math.max(0, concurrentInstances(job.spec) - live.length);
  const asked = Math.min(MAX_EVALUATED_INSTANCES, wanted);
  const counts = {
    running: live.length,
    wanted,
    asked,
    ...(mayReadClaims || !hasClaims(job.spec)
      ? {}
      : {
          unjudged: `where its claims can be mounted: you may not get persistentvolumeclaims in namespace ${namespace}`,
        }),
  };
  const roles = roleTableOf(world.roles.list(), world.quotas.list());
  // Claims in use by its own tasks matter only if it asks for more instances.
  const busy = asked === 0 ? undefined : claims?.busy;
  const fault = faultText(decideJobFault(job, group, roles), imagined) ?? claims?.fault ?? busy;
  if (fault !== undefined) return { ...counts, starts: [], why: fault };
  if (asked === 0) return { ...counts, starts: [] };
  const nowMs = clock.nowMs();
  const pending = Array.from({ length: asked }, (_, instance) => ({
    group,
    instance,
    generation: 0,
    podName: `${job.metadata.name}-${instance}`,
    sinceMs: nowMs,
  }));
  const { placements, next, whyNot } = startClaimed(
    options,
    { group, tasks, live, nowMs, placed: [], only: hidesOtherNamespaces ? namespace : undefined },
    { pending, claims },
  );
  const starts = [...Map.groupBy(placements, (placement) => placement.agent)].map(
    ([agent, placed]) => ({
      agent,
      instances: placed.length,
    }),
  );
  if (next === undefined) return { ...counts, starts, ...whyNot };
  const fromMs = preemptsFromMs(roles.roleOf.get(group.role), nowMs);
  return {
    ...counts,
    starts,
    ...whyNot,
    ...(fromMs === undefined
      ? {}
      : preemptionFor(options, { next, placements, delayMs: fromMs - nowMs })),
  };
}

/**
 * Returns the error message to show. The `NamespaceNotAllowed` message lists the role's namespaces,
 * so it is replaced if other namespaces must be hidden.
 */
function faultText(fault: JobFault | undefined, imagined: ImaginedJob): string | undefined {
  const { job, hidesOtherNamespaces } = imagined;
  return fault?.reason === 'NamespaceNotAllowed' && hidesOtherNamespaces === true
    ? `role \`${job.spec.role}\` may not be used from namespace ${job.metadata.namespace}; ask the platform team to add it to spec.namespaces of the Role`
    : fault?.message;
}

/** How many instances should run at the same time. */
function concurrentInstances(spec: ImaginedJob['job']['spec']): number {
  const { instances = 1 } = spec;
  const { parallelism = instances } = 'parallelism' in spec ? spec : {};
  return Math.min(instances, parallelism);
}

function hasClaims(job: ImaginedJob['job']['spec']): boolean {
  const { volumes = [], resourceClaims = [] } = podTemplateOf(job).spec;
  return (
    resourceClaims.length > 0 ||
    volumes.some(
      (volume) => volume.persistentVolumeClaim !== undefined || volume.ephemeral !== undefined,
    )
  );
}

interface StartResult {
  readonly placements: readonly Placement[];
  /** The first instance without room. */
  readonly next: PendingTask | undefined;
  /** Why the remaining instances would wait, for capacity or for a claim. */
  readonly whyNot: Pick<WhatIf, 'why' | 'heldBack'>;
}

interface StartRequest {
  readonly pending: readonly PendingTask[];
  readonly claims: ClaimsVerdict | undefined;
}

/** Places instances, but no more than there are free devices for. */
function startClaimed(
  options: WhatIfOptions,
  of: RoomContext,
  { pending, claims }: StartRequest,
): StartResult {
  const most = claims?.most ?? pending.length;
  const started = startAll(options, of, { pending: pending.slice(0, most), claims });
  if (most >= pending.length || started.next !== undefined) return started;
  return {
    ...started,
    whyNot: { why: `there are free devices for only ${most} of the instances` },
  };
}

/** If only one agent can mount a claim, the first instance decides which; the others must fit there too. */
function startAll(
  options: WhatIfOptions,
  of: RoomContext,
  { pending, claims }: StartRequest,
): StartResult {
  const anywhere = new Room(options, of);
  const volume = claims?.oneByOne === true ? claims.exclusive : undefined;
  const [first] = volume === undefined ? [] : anywhere.place(pending.slice(0, 1));
  if (volume === undefined || first === undefined) return startIn(anywhere, pending);
  if (claims?.onePod !== undefined) {
    const why = `PersistentVolumeClaim ${claims.onePod} is ReadWriteOncePod, so only one Pod can mount it`;
    return { placements: [first], next: undefined, whyNot: pending.length > 1 ? { why } : {} };
  }
  const values = [hostnameOf(options.world, first.agent)];
  const here = { attribute: 'hostname', operator: 'In', values, claim: volume } as const;
  const group = { ...of.group, constraints: [...of.group.constraints, here] };
  const followers = pending.slice(1).map((task) => ({ ...task, group }));
  const others = startIn(new Room(options, { ...of, group, placed: [first] }), followers);
  return { ...others, placements: [first, ...others.placements] };
}

function startIn(room: Room, pending: readonly PendingTask[]): StartResult {
  const placements = room.place(pending);
  const next = pending[placements.length];
  return { placements, next, whyNot: next === undefined ? {} : room.whyNot(placements) };
}

interface RoomContext {
  readonly group: TaskGroup;
  readonly tasks: readonly TaskView[];
  /** The entries of `tasks` that have not ended. */
  readonly live: readonly TaskView[];
  readonly nowMs: number;
  /** Instances that were placed before. */
  readonly placed: readonly Placement[];
  /** The only namespace whose jobs may be named in the answer; undefined allows all. */
  readonly only: string | undefined;
}

/**
 * The agents' capacity for one job. Agents are evaluated once, and again if some instances do not
 * fit.
 */
class Room {
  readonly #options: WhatIfOptions;
  readonly #of: RoomContext;
  readonly #input: PendingReportInput;
  readonly #judged: JudgedAgents;

  constructor(options: WhatIfOptions, of: RoomContext) {
    this.#options = options;
    this.#of = of;
    this.#input = this.#inputWith([]);
    this.#judged = judgeAgents(this.#input);
  }

  place(pending: readonly PendingTask[]): readonly Placement[] {
    const { scheduling } = this.#options;
    const { tasks, live, nowMs, placed } = this.#of;
    return decideStarts({
      room: this.#input,
      fitting: this.#judged.fitting,
      pending,
      match: {
        agentsOfJob: () => [...live, ...placed].map(({ agent }) => agent),
        places: scheduling.podPlaces(),
        cluster: scheduling.cluster(),
        refusedBy: () => refusalsOf(tasks, nowMs),
      },
    });
  }

  /** Why there is no room for more than the placed instances. */
  whyNot(placements: readonly Placement[]): Pick<WhatIf, 'why' | 'heldBack'> {
    const input = placements.length === 0 ? this.#input : this.#inputWith(placements);
    const judged = placements.length === 0 ? this.#judged : judgeAgents(input);
    const keptFor = nameableJobs(input.keptFor ?? [], this.#of.only);
    const { summary, heldBack } = decidePendingReport({ ...input, keptFor }, judged);
    return { why: summary, heldBack };
  }

  #inputWith(more: readonly Placement[]): PendingReportInput {
    const { scheduling } = this.#options;
    const { group, tasks, placed } = this.#of;
    const placements = [...placed, ...more];
    const { snapshot } = scheduling.snapshot();
    const allocations = [...snapshot.allocations, ...placements.map(allocationOf)];
    const sources = { ...this.#options, nowMs: this.#of.nowMs };
    const input = reportInput(group, tasks, sources, { ...snapshot, allocations });
    const placement = groupPlacement(group);
    for (const { agent } of placements)
      input.rules?.change({ node: agent, leaving: false, placement }, 1);
    const on = new Map(snapshot.agents.map((agent) => [agent.id, agent.attributes]));
    return {
      ...input,
      freeOn: memoized(input.freeOn),
      sameJobPerValue: (attribute, value) =>
        input.sameJobPerValue(attribute, value) +
        placements.filter(({ agent }) => on.get(agent)?.[attribute] === value).length,
    };
  }
}

/** Replaces the jobs outside the namespace `only` by one phrase. `jobs` are `namespace/name`. */
function nameableJobs(jobs: readonly string[], only: string | undefined): readonly string[] {
  const named = jobs.filter((job) => only === undefined || job.startsWith(`${only}/`));
  return named.length === jobs.length ? jobs : ['jobs of other namespaces', ...named];
}

/** Caches the free resources, which several checks read. */
function memoized(freeOn: PendingReportInput['freeOn']): PendingReportInput['freeOn'] {
  const known = new Map<AllocatorAgent, ReturnType<typeof freeOn>>();
  return (agent) => {
    const free = known.get(agent) ?? freeOn(agent);
    known.set(agent, free);
    return free;
  };
}

const allocationOf = ({ agent, task: { group } }: Placement): Allocation => ({
  agent,
  framework: JOBS_FRAMEWORK,
  role: group.role,
  resources: group.resources,
  revocable: group.revocable,
  tier: group.tier,
  kind: 'task',
});

function preemptionFor(
  { preemption }: WhatIfOptions,
  of: {
    readonly next: PendingTask;
    readonly placements: readonly Placement[];
    readonly delayMs: number;
  },
): Pick<WhatIf, 'preempts'> {
  const plan = preemption.propose(of.next, of.placements.map(allocationOf));
  if (plan.kind === 'none') return {};
  return {
    preempts: {
      agent: plan.agent,
      afterSeconds: of.delayMs / 1000,
      victims: plan.victims.map(({ podKey, jobKey, role }) => ({ pod: podKey, job: jobKey, role })),
      offers: plan.rescind.length,
    },
  };
}
