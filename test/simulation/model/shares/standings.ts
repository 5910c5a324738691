import { memoize } from '../../../../common/model/memo.ts';
import { RESOURCES, sum } from '../facts/amounts.ts';
import {
  ESSENTIAL,
  EXEMPT,
  gradeOf,
  gradesOf,
  growsInto,
  hasExempt,
  isKeptWithinShare,
  SPARE,
} from '../fit/essential.ts';
import { refusingBudgets, subsets, without } from '../fit/reference.ts';
import { placing } from '../fit/room.ts';
import { isActive, type Job, type LivePod, ownerOf } from '../observed/cluster.ts';
import {
  activeTasks,
  branch,
  cpus,
  dropping,
  leafOf,
  lineage,
  quorum,
  ROOT,
  type Scene,
  type SharedJob,
} from '../observed/scene.ts';
import { COVERS, type Cover, type Entitlements, used } from './entitlements.ts';
import {
  type Bound,
  classOfPod,
  countOf,
  fill,
  merged,
  roomFor,
  type TaskClass,
} from './taskClasses.ts';

// What a taker may claim, and what protects a victim.
// Source: docs/concepts/sharing.md.

export interface View {
  /** The tasks that run, or that have been promised room. */
  readonly scene: Scene;
  readonly entitled: Entitlements;
}

/** The innermost bound that protects a task. */
export type Standing = Cover | 'borrowed';

/**
 * The documents leave open which of two equal classes is covered first, and in which order victims
 * are taken. A judge asks what the operator `may` do, or what it `must` do in any order.
 */
type Mode = 'may' | 'must';

/** Returns a class of one for each task. A budget over several classes needs the tasks that are entitled first. */
const gradedTasks = memoize((scene: Scene) => {
  const tasks = scene.jobs
    .flatMap((job) =>
      activeTasks(scene, job).map((pod) => ({ ...classOfPod(job, pod), role: job.role, pod })),
    )
    .toSorted(
      (a, b) =>
        Number(b.isProduction) - Number(a.isProduction) ||
        b.priority - a.priority ||
        b.size.cpus * b.minCount - a.size.cpus * a.minCount,
    );
  const grades = gradesOf(
    scene,
    tasks.map(({ pod }) => pod),
  );
  return tasks.map((task, at) => ({ ...task, grade: grades[at] ?? SPARE }));
});

/** Whether the task's class has more tasks of its grade or above than the bound of its role covers. */
export function exceeds({ scene, entitled }: View, pod: LivePod, cover: Cover, mode: Mode) {
  const job = ownerOf(scene, pod);
  if (job === undefined) return true;
  const { key } = classOfPod(job, pod);
  const isOwn = (taskClass: TaskClass): number => Number(taskClass.key === key);
  const from = (grade: number) =>
    merged(gradedTasks(scene).filter((task) => task.role === job.role && task.grade >= grade)).map(
      (taskClass) => ({ ...taskClass, grade }),
    );
  const classes = [EXEMPT, ESSENTIAL, SPARE]
    .flatMap(from)
    .toSorted((left, right) => (isOwn(left) - isOwn(right)) * (mode === 'may' ? 1 : -1));
  let covered: readonly TaskClass[] = [];
  for (const inner of COVERS.slice(0, COVERS.indexOf(cover) + 1))
    covered = fill(entitled.ofTasks(inner, job.role), classes, covered, inner !== 'guaranteed');
  return Math.max(1, countOf(from(gradeOf(scene, pod)), key)) > countOf(covered, key);
}

/**
 * Like `hasExempt`, with the shares. Victims of other jobs than that of the extra Pod may go first,
 * and leave their part of the share. Source: docs/concepts/preemption.md, "Essential and spare Pods".
 */
export const hasExemptWithinShare = (
  { scene, entitled }: View,
  victims: readonly LivePod[],
): boolean =>
  hasExempt(scene, victims, (pod, extra) => {
    const isOfRollout = (other: LivePod): boolean => other.task?.job === extra.task?.job;
    const isGone = (other: LivePod): boolean =>
      other === extra || (other !== pod && victims.includes(other) && !isOfRollout(other));
    const rest = dropping(scene, isGone);
    return !exceeds({ scene: rest, entitled }, pod, 'entitled', 'must');
  });

/**
 * Whether the job's tier must leave one of the victims, because the fair share of its role covers all
 * essential tasks there. That share is divided as if production did not come first. Source: docs/concepts/preemption.md.
 */
export function isKeptFromTier(
  { scene, entitled }: View,
  job: Job,
  victims: readonly LivePod[],
  mode: Mode,
): boolean {
  const isKept = (pod: LivePod, gone: readonly LivePod[]): boolean => {
    const rest = dropping(scene, (other) => other !== pod && gone.includes(other));
    if (!isKeptWithinShare(rest, job, pod)) return false;
    const owner = ownerOf(rest, pod);
    const lost = owner ? Math.max(0, quorum(owner) - activeTasks(rest, owner).length) : 0;
    const share = entitled.despiteTiers(pod.task?.role ?? '');
    const kept = gradedTasks(rest).filter(
      (task) =>
        task.role === pod.task?.role &&
        (task.isProduction || task.priority > (owner?.priority ?? 0) || task.grade >= ESSENTIAL),
    );
    return RESOURCES.every(
      (name) =>
        !pod.amounts[name] ||
        sum(kept, (task) => task.pod.amounts[name]) + lost * (pod.amounts[name] ?? 0) <=
          (share[name] ?? Infinity),
    );
  };
  // The operator may take a victim before or after those of other jobs.
  return victims.some((pod) => {
    const turns = [victims.filter(({ task }) => task?.job === pod.task?.job), victims];
    return turns[mode === 'may' ? 'every' : 'some']((gone) => isKept(pod, gone));
  });
}

/** Returns the view with the job's next task, and that task. */
function withNext({ scene, entitled }: View, job: SharedJob): [View, LivePod] {
  const placed = placing(scene, job, scene.agents[0]?.name ?? '');
  return [{ scene: placed, entitled }, placed.pods.at(-1) as LivePod];
}

/**
 * Returns a bound that covers one of the victims in the job's own role, and would not cover the job.
 * An exempt task ranks as if its share covered it.
 */
export function protectingCover(
  view: View,
  job: SharedJob,
  victims: readonly LivePod[],
  mode: Mode,
): Cover | undefined {
  const isBeyond = (state: View, pod: LivePod, bound: Cover, how: Mode): boolean =>
    (bound === 'guaranteed' || gradeOf(state.scene, pod) !== EXEMPT) &&
    exceeds(state, pod, bound, how);
  const next = withNext(view, job);
  // Towards its peers, a larger successor is covered as an essential task is.
  if (mode === 'may' && victims.some((pod) => growsInto(view.scene, job, pod, victims)))
    Object.assign(next[1], { isIrreplaceable: true });
  const cover = coversInForce(view.scene, job.role).findLast((bound) =>
    isBeyond(...next, bound, mode === 'may' ? 'must' : 'may'),
  );
  const areBeyond =
    cover &&
    victims.every((pod, at) => {
      const scene = dropping(view.scene, (other) => victims.slice(0, at).includes(other));
      return isBeyond({ ...view, scene }, pod, cover, mode);
    });
  return areBeyond ? undefined : cover;
}

/** Returns the bounds that protect the tasks of a role: those that it could reclaim at some level. */
export function coversInForce({ roles }: Scene, role: string): readonly Cover[] {
  const policies = [ROOT, ...lineage(role)].map((path) => roles.get(path)?.policy.reclaim);
  if (policies.includes('FairShare')) return COVERS;
  return policies.includes('Guarantee') ? ['guaranteed'] : [];
}

/** Returns the standing of one task against a taker of another role. */
function standingOf(view: View, pod: LivePod, taker: SharedJob, mode: Mode): Standing {
  const { scene, entitled } = view;
  const owner = ownerOf(scene, pod) as SharedJob;
  const paths = branch(owner.role, taker.role);
  // The members of a gang go together, so those that are gone still count.
  const gone = Math.max(0, quorum(owner) - activeTasks(scene, owner).length);
  const needed = RESOURCES.filter((name) => pod.amounts[name]);
  const isAbove = (path: string, bound: Bound): boolean =>
    needed.every((name) => (bound[name] ?? Infinity) === Infinity) ||
    (needed.includes('gpus') && bound.gpus === undefined) ||
    needed.some(
      (name) =>
        used(scene, path)[name] + gone * (owner.amounts[name] ?? 0) > (bound[name] ?? Infinity),
    );
  const [top = ''] = paths;
  const isBeyond = (cover: Cover): boolean =>
    exceeds(view, pod, cover, mode) &&
    (cover === 'guaranteed'
      ? paths.every((path) => isAbove(path, entitled.guaranteeFor(owner.role, path)))
      : isAbove(top, entitled.ofBranch(cover, top)));
  if (!isBeyond('guaranteed')) return 'guaranteed';
  if (isBeyond('entitled')) return 'borrowed';
  const leaf = leafOf(owner.role);
  const isCutOnly = entitled.isCut(owner.role) && !isAbove(leaf, entitled.ofBranch('base', leaf));
  return isBeyond('base') && !isCutOnly ? 'entitled' : 'base';
}

/** Takes the victims one after another, and returns the standing that each has at its turn. */
export function standingsOf(
  { scene, entitled }: View,
  victims: readonly LivePod[],
  taker: SharedJob,
  mode: Mode,
): ReadonlyMap<LivePod, Standing> {
  // Small victims leave a branch above its bound for longer, so they are the favourable start.
  const weight = (pod: LivePod): number => {
    const owner = ownerOf(scene, pod);
    return cpus(pod) * (owner ? quorum(owner) : 1) * (mode === 'may' ? 1 : -1);
  };
  const standings = new Map<LivePod, Standing>();
  let rest = scene;
  for (const pod of victims.toSorted((left, right) => weight(left) - weight(right))) {
    const owner = ownerOf(scene, pod);
    if (owner !== undefined && owner.role !== taker.role)
      standings.set(pod, standingOf({ scene: rest, entitled }, pod, taker, mode));
    rest = without(rest, [pod]);
  }
  return standings;
}

/** Whether `count` more tasks of the job stay within a bound in which the giver has no part. */
export function staysWithin(
  { scene, entitled }: View,
  cover: Cover,
  { job, count }: { readonly job: SharedJob; readonly count: number },
  giver: string,
): boolean {
  // A role's other work must not keep it from its GPUs, so only these count for a task that has any, if the bound has a number of them.
  const { gpus } = job.amounts;
  const sizeIn = (bound: Bound) => (gpus && bound.gpus !== Infinity ? { gpus } : job.amounts);
  const fitsIn = (path: string, bound: Bound): boolean =>
    roomFor(sizeIn(bound), bound, used(scene, path)) >= count;
  const paths = branch(job.role, giver);
  const [top = ''] = paths;
  const isBranchWithin =
    cover === 'guaranteed'
      ? paths.some((path) => fitsIn(path, entitled.guaranteeFor(job.role, path)))
      : fitsIn(top, entitled.ofBranch(cover, top));
  const leaf = leafOf(job.role);
  // The cut of a base share counts only against a role whose base share is cut too.
  const isUncut = cover === 'base' && !entitled.isCut(giver);
  const own = isUncut ? entitled.ofBranch(cover, leaf) : entitled.ofTasks(cover, job.role);

  return (
    isBranchWithin &&
    fitsIn(leaf, own) &&
    !(gpus && exceeds(...withNext({ scene, entitled }, job), cover, 'must'))
  );
}

/** The search tries all sets of at most this many candidates. */
const MAX_CANDIDATES = 10;

/** Adds the other members of each gang that the victims would take below its minimum. */
function withWholeGangs(scene: Scene, victims: readonly LivePod[]): readonly LivePod[] {
  const members = scene.jobs.flatMap((job) => {
    const tasks = activeTasks(scene, job);
    const left = tasks.length - sum(tasks, (pod) => Number(victims.includes(pod)));
    return left < tasks.length && left < quorum(job) ? tasks : [];
  });
  return [...new Set([...victims, ...members])];
}

/** Returns a smallest set of victims that makes room, breaks no gang, and that budgets allow. */
export function findVictims(
  scene: Scene,
  rules: {
    readonly isCandidate: (pod: LivePod) => boolean;
    readonly mayGoTogether: (victims: readonly LivePod[]) => boolean;
    readonly hasRoom: (after: Scene) => boolean;
  },
): readonly LivePod[] | undefined {
  const makesRoom = (victims: readonly LivePod[]): boolean =>
    rules.hasRoom(without(scene, victims));
  const mayGo = (victims: readonly LivePod[]): boolean =>
    victims.every((pod) => pod.uid !== undefined && rules.isCandidate(pod)) &&
    refusingBudgets(scene, victims).length === 0 &&
    rules.mayGoTogether(victims);
  const candidates = scene.pods.filter(
    (pod) => isActive(pod) && mayGo(withWholeGangs(scene, [pod])),
  );
  if (candidates.length === 0 || !makesRoom(candidates)) return undefined;
  for (const set of subsets(candidates.slice(0, MAX_CANDIDATES)).slice(1)) {
    const victims = withWholeGangs(scene, set);
    if (makesRoom(victims) && mayGo(victims)) return victims;
  }
  return undefined;
}
