import {
  candidatesFor,
  dependenciesOf,
  type FindJob,
  isSkipped,
  type LinkedJob,
  mainCondition,
  type Until,
  untilFor,
} from './linkedJob.ts';
import { cronOfRun, type Round, roundOf, runNameIn } from './round.ts';

/** `Waiting` is for parents, `Pending` for resources or the start. `NoRun` is for CronJobs only. */
export type NodeState =
  | 'Missing'
  | 'NoRun'
  | 'Waiting'
  | 'Pending'
  | 'Running'
  | 'Ready'
  | 'Succeeded'
  | 'Failed'
  | 'Skipped';

export interface GraphNode {
  /** `kind/name`. */
  readonly id: string;
  /** Undefined for a parent that does not exist. */
  readonly kind: string | undefined;
  readonly name: string;
  /** Length of the longest chain of parents. Only an edge of a cycle does not lead to a lower layer. */
  readonly layer: number;
  readonly parents: readonly { readonly id: string; readonly until: Until }[];
  readonly state: NodeState;
  readonly message: string;
  /** For a CronJob: the name of its run in the graph's round. */
  readonly run: string | undefined;
}

export interface JobGraph {
  /** Sorted by layer, then by id. */
  readonly nodes: readonly GraphNode[];
  /** The round whose runs give the CronJobs their states. */
  readonly round: Round | undefined;
  /** The rounds that have runs, newest first. To see one, pass its run as `focus`. */
  readonly rounds: readonly { readonly round: Round; readonly run: LinkedJob }[];
}

interface Vertex {
  readonly name: string;
  readonly job: LinkedJob | undefined;
  readonly parents: GraphNode['parents'][number][];
  readonly children: string[];
}

interface Runs {
  readonly round: Round | undefined;
  readonly find: FindJob;
}

type Vertices = ReadonlyMap<string, Vertex>;

const idOf = ({ kind, metadata }: LinkedJob): string => `${kind}/${metadata.name}`;

/**
 * Returns the graphs that `spec.after` forms among the jobs of one namespace, runs included. Jobs
 * without parents and children are in no graph. With `focus`, only the graph of that job is
 * returned. CronJobs show the round of `focus` if it is a run, and else the newest round.
 */
export function jobGraphs(jobs: readonly LinkedJob[], focus?: LinkedJob): readonly JobGraph[] {
  const byId = new Map(jobs.map((job) => [idOf(job), job]));
  const find: FindJob = (kind, name) => byId.get(`${kind}/${name}`);
  const vertices = link(
    jobs.filter((job) => cronOfRun(job) === undefined),
    find,
  );
  const cron = focus && cronOfRun(focus);
  const focusId = cron === undefined ? focus && idOf(focus) : `CronJob/${cron}`;
  return components(vertices)
    .filter((ids) => focusId === undefined || ids.has(focusId))
    .map((ids) => {
      const rounds = roundsIn(jobs, ids);
      const round = focus !== undefined && cron !== undefined ? roundOf(focus) : rounds[0]?.round;
      return { round, rounds, nodes: nodesOf(layersOf(ids, vertices), vertices, { round, find }) };
    });
}

function link(jobs: readonly LinkedJob[], find: FindJob): Vertices {
  const vertices = new Map<string, Vertex>();
  const vertex = (id: string, name: string, job: LinkedJob | undefined): Vertex => {
    const known = vertices.get(id) ?? { name, job, parents: [], children: [] };
    vertices.set(id, known);
    return known;
  };
  for (const job of jobs)
    for (const entry of dependenciesOf(job)) {
      const found = candidatesFor(entry, find);
      for (const parent of found.length === 0 ? [undefined] : found) {
        const id = parent === undefined ? `Missing/${entry.job}` : idOf(parent);
        vertex(id, entry.job, parent).children.push(idOf(job));
        const until = untilFor(entry, parent?.kind ?? entry.kind);
        vertex(idOf(job), job.metadata.name, job).parents.push({ id, until });
      }
    }
  return vertices;
}

function components(vertices: Vertices): readonly ReadonlySet<string>[] {
  const left = new Set([...vertices.keys()].toSorted());
  const found: Set<string>[] = [];
  for (const start of left) {
    const ids = new Set([start]);
    for (const id of ids) {
      left.delete(id);
      const { parents = [], children = [] } = vertices.get(id) ?? {};
      for (const next of [...parents.map((parent) => parent.id), ...children]) ids.add(next);
    }
    found.push(ids);
  }
  return found;
}

/** Returns the ids by layer. A cycle is cut before one of its members. */
function layersOf(ids: ReadonlySet<string>, vertices: Vertices): readonly (readonly string[])[] {
  const left = new Set([...ids].toSorted());
  const openParent = (id: string): string | undefined =>
    vertices.get(id)?.parents.find((parent) => left.has(parent.id))?.id;
  const layers: string[][] = [];
  while (left.size > 0) {
    const layer = [...left].filter((id) => openParent(id) === undefined);
    if (layer.length === 0) {
      const path = new Set([...left].slice(0, 1));
      for (const id of path) path.add(openParent(id) ?? id);
      layer.push(...[...path].slice(-1));
    }
    for (const id of layer) left.delete(id);
    layers.push(layer);
  }
  return layers;
}

/** Orders the rounds by the creation of their first run. */
function roundsIn(jobs: readonly LinkedJob[], ids: ReadonlySet<string>): JobGraph['rounds'] {
  const createdAt = ({ metadata }: LinkedJob): string =>
    `${metadata.creationTimestamp} ${metadata.name}`;
  const rounds = jobs
    .filter((job) => ids.has(`CronJob/${cronOfRun(job) ?? ''}`))
    .toSorted((left, right) => createdAt(left).localeCompare(createdAt(right)))
    .map((run) => ({ round: roundOf(run), run }));
  return [
    ...new Map(rounds.map((entry) => [runNameIn(entry.round, ''), entry])).values(),
  ].toReversed();
}

function nodesOf(
  layers: readonly (readonly string[])[],
  vertices: Vertices,
  { round, find }: Runs,
): readonly GraphNode[] {
  const nodes = new Map<string, GraphNode>();
  for (const [layer, ids] of layers.entries())
    for (const id of ids) {
      const { name = '', job, parents = [] } = vertices.get(id) ?? {};
      const run =
        job?.kind === 'CronJob' ? round && find('AdhocJob', runNameIn(round, name)) : undefined;
      const gone = job === undefined || (job.kind === 'CronJob' && run === undefined);
      const shown =
        (gone ? describeDeleted(id, vertices, { round, find }) : undefined) ??
        describe(
          run ?? job,
          parents.flatMap((parent) => nodes.get(parent.id) ?? []),
        );
      nodes.set(id, {
        id,
        kind: job?.kind,
        name,
        layer,
        parents,
        run: run?.metadata.name,
        ...shown,
      });
    }
  return [...nodes.values()];
}

/** Returns the result that a child recorded for a job or run that has since been deleted. */
function describeDeleted(
  id: string,
  vertices: Vertices,
  { round, find }: Runs,
): Pick<GraphNode, 'state' | 'message'> | undefined {
  const { name = '', job, children = [] } = vertices.get(id) ?? {};
  const deleted = job === undefined ? name : round && runNameIn(round, name);
  const state = children
    .flatMap((child) => vertices.get(child)?.job ?? [])
    .map((child) =>
      child.kind === 'CronJob'
        ? round && find('AdhocJob', runNameIn(round, child.metadata.name))
        : child,
    )
    .flatMap((child) => child?.status?.after?.parents ?? [])
    .find((parent) => parent.job === deleted)?.state;
  return state === 'Succeeded' || state === 'Failed'
    ? { state, message: `${deleted} has been deleted` }
    : undefined;
}

const UNDER_WAY: ReadonlySet<NodeState> = new Set(['Waiting', 'Pending', 'Running']);

function describe(
  job: LinkedJob | undefined,
  parents: readonly GraphNode[],
): Pick<GraphNode, 'state' | 'message'> {
  if (job === undefined) return { state: 'Missing', message: 'it does not exist' };
  const { status, message = 'the operator has not observed it yet' } = mainCondition(job) ?? {};
  if (job.kind !== 'CronJob') return { state: stateOf(job), message };
  const awaited = parents.filter(({ kind, state }) => kind === 'CronJob' && UNDER_WAY.has(state));
  return awaited.length === 0 || status === 'False'
    ? { state: 'NoRun', message }
    : { state: 'Waiting', message: `waits for ${awaited.map(({ name }) => name).join(', ')}` };
}

function stateOf(job: LinkedJob): NodeState {
  const { result, after, counts } = job.status ?? {};
  if (result !== undefined) return isSkipped(job) ? 'Skipped' : result;
  if (after?.state === 'Waiting') return 'Waiting';
  if ((counts?.running ?? 0) === 0) return 'Pending';
  return job.kind === 'ServiceJob' ? 'Ready' : 'Running';
}
