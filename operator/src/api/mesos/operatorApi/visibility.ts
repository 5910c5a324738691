import type { AccessQuestion, AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { isAllowed, namespacesOf } from '../../../../../common/access/namespaces.ts';
import type { Principal } from '../../../../../common/ports/access.ts';
import { PODS } from '../../../../../common/schema/kubeKinds.ts';
import {
  AGENTS,
  FRAMEWORKS,
  GROUP,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  ROLES,
} from '../../../../../common/schema/mezzoKinds.ts';
import type { ClusterView, ViewedFramework, ViewedTask } from '../../../mesos/state/types.ts';

/**
 * The objects that a caller may see: everything it may list with kubectl, plus its own frameworks.
 */
export interface Visibility {
  /** Callers with the same key see the same part of a view. */
  readonly key: string;
  task(of: Pick<ViewedTask, 'namespace' | 'framework'>): boolean;
  framework(of: Pick<ViewedFramework, 'id' | 'namespace'>): boolean;
  readonly allAgents: boolean;
  readonly allRoles: boolean;
  readonly allQuotas: boolean;
  readonly allWindows: boolean;
  /** The caller may list every kind, in all namespaces. */
  readonly isWhole: boolean;
}

/**
 * Determines which objects `principal` may list. Throws `ReviewUnavailable` if permissions cannot
 * be checked.
 */
export async function visibilityFor(
  view: ClusterView,
  principal: Principal,
  access: AccessReviewer,
): Promise<Visibility> {
  const may = async (question: AccessQuestion): Promise<boolean> =>
    isAllowed(await access.may(principal, question));
  const listing = (plural: string): Promise<boolean> =>
    may({ group: GROUP, resource: plural, verb: 'list' });
  const [allAgents, allRoles, allQuotas, allWindows, frameworks, tasks] = await Promise.all([
    listing(AGENTS.plural),
    listing(ROLES.plural),
    listing(QUOTAS.plural),
    listing(MAINTENANCE_WINDOWS.plural),
    namespacesOf(GROUP, FRAMEWORKS.plural, view.frameworks, may),
    namespacesOf('', PODS.plural, [...view.tasks, ...(view.executors ?? [])], may),
  ]);
  const own = new Set(
    view.frameworks
      .filter((framework) => framework.principal === principal.name)
      .map((framework) => framework.id),
  );
  const seesTask = (of: Pick<ViewedTask, 'namespace' | 'framework'>): boolean =>
    own.has(of.framework) || tasks.sees(of.namespace);
  // Mezzo's own job scheduler has no namespace, so it is visible to callers who can see any of its tasks.
  const seesJobs = view.tasks.some(seesTask);
  const all = [allAgents, allRoles, allQuotas, allWindows];
  return {
    key: JSON.stringify([all, frameworks.seen, tasks.seen, [...own].toSorted()]),
    task: seesTask,
    framework: (of) =>
      own.has(of.id) || (of.namespace === undefined ? seesJobs : frameworks.sees(of.namespace)),
    allAgents,
    allRoles,
    allQuotas,
    allWindows,
    isWhole: all.every(Boolean) && frameworks.seen === '*' && tasks.seen === '*',
  };
}

/**
 * Filters the roles and offers of Mezzo's own job scheduler, which span the jobs of all namespaces.
 * A caller without permission to list roles and agents gets only the roles of its visible `tasks`.
 */
export function visibleFramework(
  framework: ViewedFramework,
  { allRoles, allAgents }: Visibility,
  tasks: readonly ViewedTask[],
): ViewedFramework {
  if (framework.namespace !== undefined || (allRoles && allAgents)) return framework;
  const used = new Set<string>(tasks.map((task) => task.role));
  const seesRole = (role: string): boolean => allRoles || used.has(role);
  return {
    ...framework,
    roles: framework.roles.filter(seesRole),
    offers: framework.offers.filter((offer) => allAgents && seesRole(offer.role)),
  };
}

/** The visible part of the cluster. Agents, roles and windows of visible tasks and offers are visible too. */
export function visiblePart(view: ClusterView, visibility: Visibility): ClusterView {
  const tasks = view.tasks.filter((task) => visibility.task(task));
  const frameworks = view.frameworks
    .filter((framework) => visibility.framework(framework))
    .map((framework) => visibleFramework(framework, visibility, tasks));
  const executors = (view.executors ?? []).filter((executor) => visibility.task(executor));
  const offers = frameworks.flatMap((framework) => framework.offers);
  const agents = new Set([...tasks, ...executors, ...offers].map((holder) => holder.agent));
  const roles = new Set([
    ...[...tasks, ...offers].map((holder) => holder.role),
    ...frameworks.flatMap((framework) => framework.roles),
  ]);
  const seesAgent = (id: string): boolean => visibility.allAgents || agents.has(id);
  const seesRole = (role: string): boolean => visibility.allRoles || roles.has(role);
  return {
    tasks,
    executors,
    frameworks,
    agents: view.agents
      .filter((agent) => seesAgent(agent.id))
      .map((agent) => ({
        ...agent,
        reservations: agent.reservations.filter((each) => seesRole(each.role)),
      })),
    roles: view.roles
      .filter(
        (viewedRole) =>
          seesRole(viewedRole.role) ||
          (visibility.allQuotas && viewedRole.quotaObject !== undefined),
      )
      .map((viewedRole) => ({
        ...viewedRole,
        frameworks: viewedRole.frameworks.filter((id) => frameworks.some((each) => each.id === id)),
      })),
    inverseAnswers: view.inverseAnswers.filter((answer) =>
      frameworks.some((each) => each.id === answer.framework),
    ),
    windows: view.windows
      .map((window) =>
        visibility.allWindows ? window : { ...window, agents: window.agents.filter(seesAgent) },
      )
      .filter((window) => visibility.allWindows || window.agents.length > 0),
  };
}
