import type { AccessReviewer } from '../../../../../common/access/accessReview.ts';
import { permissionCheckFor, reviewScopes } from '../../../../../common/access/visibility.ts';
import { JOBS_FRAMEWORK } from '../../../../../common/model/ids.ts';
import type { AccessScope, Principal } from '../../../../../common/ports/access.ts';
import { PODS } from '../../../../../common/schema/kubeKinds.ts';
import {
  AGENTS,
  FRAMEWORKS,
  MAINTENANCE_WINDOWS,
  QUOTAS,
  ROLES,
} from '../../../../../common/schema/mezzoKinds.ts';
import { sumOfHoldings, sumOfHoldingsInSteps } from '../../../mesosAdmin/state/holdings.ts';
import { taskIndexOf, taskIndexSteps } from '../../../mesosAdmin/state/taskIndex.ts';
import type { ClusterView, ViewedFramework, ViewedTask } from '../../../mesosAdmin/state/types.ts';
import { filterInSteps } from '../../../runtime/inSlices.ts';

const KINDS = [AGENTS, ROLES, QUOTAS, MAINTENANCE_WINDOWS, FRAMEWORKS, PODS];

type FrameworkIdentity = Pick<ViewedFramework, 'id' | 'namespace'>;

/**
 * The objects that a caller may see: everything it may list with kubectl, plus its own frameworks.
 */
export interface Visibility {
  /** Callers with the same key see the same part of a view. */
  readonly key: string;
  task(of: Pick<ViewedTask, 'namespace' | 'framework'>): boolean;
  framework(of: FrameworkIdentity): boolean;
  readonly allAgents: boolean;
  readonly allRoles: boolean;
  readonly allQuotas: boolean;
  readonly allWindows: boolean;
  /** The caller may list every kind, in all namespaces. */
  readonly isWhole: boolean;
}

/**
 * Determines which objects `principal` may list. Throws `ReviewUnavailable` if permissions cannot
 * be checked. `departed` lists tasks that have left the view, and are judged too.
 */
export async function visibilityFor(
  view: ClusterView,
  principal: Principal,
  access: AccessReviewer,
  departed: readonly ViewedTask[] = [],
): Promise<Visibility> {
  const owners = new Map(view.frameworks.map((framework) => [framework.id, framework.principal]));
  const frameworkScope = ({ id, namespace }: FrameworkIdentity): AccessScope => ({
    ref: FRAMEWORKS,
    namespace,
    owner: owners.get(id),
  });
  const taskScopes = [...taskIndexOf(view.tasks).scopes(), ...departed];
  const podNamespaces = new Set(
    [...taskScopes, ...(view.executors ?? [])].map(({ namespace }) => namespace),
  );
  const scopes = [
    ...KINDS.map((ref) => ({ ref })),
    ...view.frameworks.map(frameworkScope),
    ...[...podNamespaces].map((namespace) => ({ ref: PODS, namespace })),
  ];
  const may = permissionCheckFor(access, principal);
  const { key, sees, isWhole } = await reviewScopes(scopes, may, { owner: principal.name });
  const task: Visibility['task'] = ({ namespace, framework }) =>
    sees({ ref: PODS, namespace, owner: owners.get(framework) });
  // Mezzo's own job scheduler has no namespace: callers see it if they see any task.
  const seesJobs = taskScopes.some(task);
  return {
    key,
    isWhole,
    task,
    framework: (of) => (of.namespace === undefined ? seesJobs : sees(frameworkScope(of))),
    allAgents: sees({ ref: AGENTS }),
    allRoles: sees({ ref: ROLES }),
    allQuotas: sees({ ref: QUOTAS }),
    allWindows: sees({ ref: MAINTENANCE_WINDOWS }),
  };
}

/**
 * Filters the roles and offers of Mezzo's own job scheduler, because they cover jobs in all
 * namespaces. A caller that may not list roles and agents sees only the roles of its visible
 * `tasks`.
 */
export function visibleFramework(
  framework: ViewedFramework,
  { allRoles, allAgents }: Visibility,
  tasks: readonly ViewedTask[],
): ViewedFramework {
  if (framework.namespace !== undefined || (allRoles && allAgents)) return framework;
  const used = taskIndexOf(tasks).roles();
  const seesRole = (role: string): boolean => allRoles || used.has(role);
  const offers = framework.offers.filter((offer) => allAgents && seesRole(offer.role));
  return {
    ...framework,
    roles: framework.roles.filter(seesRole),
    offers,
    offered: sumOfHoldings(offers),
  };
}

/**
 * Returns the part of the cluster that a caller may see. If a task or offer is visible, its agent,
 * role and maintenance windows are visible too.
 */
export function* visiblePart(
  view: ClusterView,
  visibility: Visibility,
): Generator<void, ClusterView> {
  const tasks = visibility.isWhole
    ? view.tasks
    : yield* filterInSteps(view.tasks, (task) => visibility.task(task));
  const index = yield* taskIndexSteps(tasks);
  const ofJobs = tasks.length < view.tasks.length && {
    allocated: yield* sumOfHoldingsInSteps(index.of(JOBS_FRAMEWORK).byBucket.live),
  };
  const frameworks = view.frameworks
    .filter((framework) => visibility.framework(framework))
    .map((framework) => (framework.id === JOBS_FRAMEWORK ? { ...framework, ...ofJobs } : framework))
    .map((framework) => visibleFramework(framework, visibility, tasks));
  const executors = (view.executors ?? []).filter((executor) => visibility.task(executor));
  const offers = frameworks.flatMap((framework) => framework.offers);
  const agents = new Set([...executors, ...offers].map((holder) => holder.agent));
  const roles = new Set([
    ...index.roles(),
    ...offers.map((offer) => offer.role),
    ...frameworks.flatMap((framework) => framework.roles),
  ]);
  const seesAgent = (id: string): boolean =>
    visibility.allAgents || index.byAgent.has(id) || agents.has(id);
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
