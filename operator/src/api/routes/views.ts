import { type RequestHandler, Router } from 'express';
import { mapFigures } from '../../../../common/model/nodeFigures.ts';
import { formatPastShare } from '../../../../common/model/usageHistory.ts';
import { AGENTS, ROLES } from '../../../../common/schema/mezzoKinds.ts';
import { formatResources } from '../../../../common/schema/quantity.ts';
import type { RoleView } from '../../capacity/roleView.ts';
import type { Sums } from '../../capacity/sums.ts';
import type { JobSizing } from '../../jobs/sizing/measurements.ts';
import { suggestionFields } from '../../jobs/sizing/sizingStatus.ts';
import type { AgentView, JobView, TaskRow } from '../../views/types.ts';
import type { RouteContext } from '../context.ts';
import { methodNotAllowed } from '../errors.ts';
import { jobAccess, podAccess } from '../feed/rowAccess.ts';
import { seenRows, type View } from '../feed/seenRows.ts';
import { answeredElsewhere, createGuard } from './guard.ts';

/**
 * Serves the CLI with the roles, jobs, agents and tasks that the caller may see. Amounts are
 * Kubernetes quantities. `?namespace=` restricts jobs and tasks to one namespace. The response's
 * `partial` flag then refers only to that namespace.
 */
export function viewRoutes(context: RouteContext): Router {
  const { views } = context;
  const guard = createGuard(context);
  const router = Router({ strict: true, caseSensitive: true });
  const serve = <Row>(
    name: string,
    gather: (namespace: unknown) => View<Row> | Promise<View<Row>>,
    show: (row: Row) => object,
  ): void => {
    const handler: RequestHandler = async (request, response) => {
      const principal = await guard(request, response);
      if (principal === undefined) return;
      const view = await gather(request.query['namespace']);
      const found = await seenRows(context, { principal, response }, view);
      if (found !== undefined) response.json({ [name]: found.seen.map(show), ...found.note });
    };
    router.get(`/api/${name}`, handler);
    router.all(`/api/${name}`, methodNotAllowed('GET', 'HEAD'));
  };
  const sums = views.sliced ?? views;
  const jobs = async (namespace: unknown): Promise<View<JobView>> => {
    const rows = within(namespace, await sums.jobs());
    const frameworks = views.frameworkAccesses();
    return { rows, accessOf: (job) => jobAccess(job, frameworks) };
  };
  const tasks = (namespace: unknown): View<TaskRow> => {
    const frameworks = views.frameworkAccesses();
    const rows = within(namespace, views.tasks());
    return { rows, accessOf: (task) => podAccess(task, frameworks) };
  };
  serve(
    'roles',
    async () => ({ rows: await sums.roles(), accessOf: () => ({ ref: ROLES }) }),
    showRole,
  );
  serve(
    'agents',
    async () => ({ rows: await sums.agents(), accessOf: () => ({ ref: AGENTS }) }),
    showAgent,
  );
  serve('jobs', jobs, showJob);
  serve('tasks', tasks, (task) => ({ ...task, ...held(task) }));
  router.get('/api/past-use', async (request, response) => {
    if (answeredElsewhere(context.leadership(), request, response)) return;
    const principal = await guard(request, response);
    if (principal === undefined) return;
    const { role } = request.query;
    const rows = typeof role === 'string' ? views.usageHistory(role).pools : [];
    const found = await seenRows(
      context,
      { principal, response },
      { rows, accessOf: () => ({ ref: ROLES }) },
    );
    if (found !== undefined) response.json({ pools: found.seen, ...found.note });
  });
  router.all('/api/past-use', methodNotAllowed('GET', 'HEAD'));
  return router;
}

/** Returns the rows in the namespaces given by the query parameter, or all rows if it is absent. */
function within<Row extends { readonly namespace: string }>(
  parameter: unknown,
  rows: readonly Row[],
): readonly Row[] {
  if (parameter === undefined) return rows;
  const namespaces = new Set([parameter].flat());
  return rows.filter(({ namespace }) => namespaces.has(namespace));
}

const showRole = (role: RoleView): object => ({
  ...role,
  ...amounts(role),
  guaranteed: formatResources(role.guaranteed),
  limit: formatResources(role.limit),
  reserved: formatResources(role.reserved),
  consumed: formatResources(role.consumed),
  saves: formatResources(role.saves),
  entitlement: role.entitlement && formatResources(role.entitlement),
  borrowed: role.borrowed && formatResources(role.borrowed),
  pastUse: role.pastUse?.map(formatPastShare),
  pools: role.pools?.map(({ pool, dominantSharePpm, ...figures }) => ({
    pool,
    dominantSharePpm,
    ...Object.fromEntries(
      Object.entries(figures).map(([name, of]) => [name, of && formatResources(of)]),
    ),
  })),
});

const showJob = (job: JobView): object => ({
  ...job,
  ...amounts(job),
  ...(job.sizing === undefined
    ? {}
    : { sizing: sizingText(job.sizing, job.sizing.instances ?? job.tasks) }),
});

const showAgent = (agent: AgentView): object => ({
  ...agent,
  ...amounts(agent),
  capacity: formatResources(agent.capacity),
  foreign: formatResources(agent.foreign),
  figures: agent.figures && mapFigures(agent.figures, formatResources),
  revocableCapacity: formatResources(agent.revocableCapacity),
});

/** Formats one instance's requests and usage, and the possible savings across all instances. */
function sizingText(
  { requested, median, usual, peak, measuredMs, suggestion }: JobSizing,
  tasks: number,
): object {
  return {
    requested: formatResources(requested),
    ...(median === undefined ? {} : { median: formatResources(median) }),
    ...(usual === undefined ? {} : { usual: formatResources(usual) }),
    peak: formatResources(peak),
    measuredSeconds: Math.floor(measuredMs / 1000),
    ...(suggestion === undefined
      ? {}
      : {
          ...suggestionFields(suggestion, tasks),
          oversized: suggestion.oversized !== undefined,
        }),
  };
}

const amounts = (of: Sums): object => ({
  ...held(of),
  unmeasured: of.unmeasured && formatResources(of.unmeasured),
  offered: formatResources(of.offered),
});

/** Formats the amounts, omitting `used` if there is no measurement. */
function held(of: Omit<Sums, 'tasks' | 'offered'>): object {
  return {
    allocated: formatResources(of.allocated),
    ...(of.used === undefined ? {} : { used: formatResources(of.used) }),
    revocable: formatResources(of.revocable),
  };
}
