import type { Change, JobPlan } from '../../model/changes.ts';
import { objectName } from '../../storyAuthor.ts';
import { appOf } from '../../training/story/gangController.ts';
import { RACK } from '../../training/story/gangPlan.ts';
import type { Action, Story } from '../story.ts';
import { type Author, REST, wait } from './author.ts';
import type { Feature } from './features.ts';
import { MODEL, MODELS } from './platform.ts';

// Each addition changes a finished story, so it meets all the features that the story has.

/** Longer than ten minutes, half an hour and an hour: the longest times that the scheduler counts. */
export const LONG_WAIT_SECONDS = [1100, 1100, 2000, 3900];
/** Simulated time costs more with each job. */
const MAX_JOBS_IN_LONG_WAIT = 6;

type Job = Change & JobPlan;
type Addition = (author: Author, story: Story) => Story;

const isJob = (action: Action): action is Job => action.kind === 'job';
const lastRestIn = ({ actions }: Story): number =>
  actions.findLastIndex(({ kind }) => kind === 'rest');

/** Returns the index of the first job, or of a later action that creates the role of an added job. */
function earliestFor(added: readonly Action[], { actions }: Story): number {
  const roles = added.filter(isJob).map(({ role }) => objectName(role));
  const createsRole = (action: Action): boolean =>
    action.kind === 'create' && action.of === 'role' && roles.includes(action.name);
  return Math.max(actions.findIndex(isJob), actions.findLastIndex(createsRole));
}

/** Inserts the actions somewhere after the action at `from`, and before the last rest. */
function inserting(
  author: Author,
  story: Story,
  added: readonly Action[],
  from = earliestFor(added, story),
): Story {
  const at = from + 1 + author.rng.int(Math.max(1, lastRestIn(story) - from));
  return { ...story, actions: story.actions.toSpliced(at, 0, ...added) };
}

const anyRole = (author: Author, { actions }: Story): string =>
  author.pick(actions.filter(isJob)).role;

/** Most jobs of one role name `*` instead, which no Role describes. */
const defaultRole: Addition = (author, story) => {
  const role = anyRole(author, story);
  // A guest is in `*` if it names no role.
  const actions = story.actions.map((action) =>
    isJob(action) &&
    action.role === role &&
    !action.isGuest &&
    !action.framework &&
    author.chance(0.8)
      ? { ...action, role: '*' }
      : action,
  );
  return { ...story, actions };
};

/** A service or a batch job runs on each node, or on each node of one kind. */
const perAgent: Addition = (author, story) => {
  const isAdhoc = author.chance(0.4);
  const job: Job = {
    kind: 'job',
    name: 'agents',
    role: anyRole(author, story),
    instances: 1,
    cpus: author.pick([0.25, 0.5, 1]),
    ...(author.chance(0.4) && { tier: 'production' }),
    ...(author.chance(0.25) && { nodeSelector: { [MODEL]: MODELS[0] } }),
    ...(isAdhoc && { isAdhoc, runSeconds: author.pick([6, 15]) }),
    spec: { perAgent: true },
  };
  const added = inserting(author, story, [job, wait(2)]);
  return isAdhoc || author.chance(0.5)
    ? added
    : inserting(
        author,
        added,
        [{ kind: 'restart', name: job.name }],
        added.actions.indexOf(job) + 1,
      );
};

/** Many equal jobs arrive together, as from a sweep over parameters. */
const crowd: Addition = (author, story) => {
  const roles = [anyRole(author, story), anyRole(author, story)].slice(author.rng.int(2));
  const hasGpus = story.actions.some((action) => isJob(action) && action.gpus);
  const common = {
    kind: 'job',
    instances: 1,
    ...(hasGpus ? { cpus: 0.25, gpus: 1 } : { cpus: author.pick([0.5, 1]) }),
    isAdhoc: true,
    ...(author.chance(0.7) && { runSeconds: author.pick([4, 9]) }),
    ...(author.chance(0.3) && { isGuest: true }),
  } as const;
  const jobs = Array.from({ length: author.pick([8, 9, 12, 17]) }, (_item, at): Job => {
    const role = author.pick(roles);
    return { ...common, name: `sweep${10 + at}`, role, ...(role === '*' && { isGuest: false }) };
  });
  return inserting(author, story, jobs);
};

/** Up to three services roll out a template that never becomes ready. Some are corrected later. */
const brokenRollouts: Addition = (author, story) => {
  const services = story.actions
    .filter(isJob)
    .filter(({ isAdhoc, framework, owner }) => !isAdhoc && !framework && !owner)
    .filter(() => author.chance(0.6));
  return services.slice(0, 3).reduce((before, service) => {
    const broken: Action = { kind: 'brokenRollout', name: service.name };
    const after = inserting(author, before, [wait(4), broken], before.actions.indexOf(service));
    const corrected: Action[] = [wait(4), { kind: 'restart', name: service.name }];
    return author.chance(0.3)
      ? inserting(author, after, corrected, after.actions.indexOf(broken))
      : after;
  }, story);
};

const questions: Addition = (author, story) =>
  [1, 2].reduce((before) => {
    const plan = { role: anyRole(author, story), cpus: author.pick([0.5, 1, 3]) };
    return inserting(author, before, [{ kind: 'ask', ...plan, instances: author.pick([1, 4]) }]);
  }, story);

/** Owners need the CPU or memory that a node has lent. */
const shortages: Addition = (author, story) => {
  const from = story.actions.findIndex((action) => isJob(action) && action.tier === 'revocable');
  const shortage: Action = { kind: 'shortage', resource: author.pick(['cpu', 'memory']) };
  return from < 0 ? story : inserting(author, story, [wait(4), shortage], from);
};

/** The batch Jobs have a deadline, which Mezzo extends while their Pods wait. No story lasts until then. */
const deadlines: Addition = (_author, story) => ({
  ...story,
  actions: story.actions.map((action) =>
    isJob(action) && action.isGuest && action.isAdhoc
      ? { ...action, spec: { ...action.spec, activeDeadlineSeconds: 14_400 } }
      : action,
  ),
});

/** A gang with parts first runs in room of its own. Then one member enters a crash loop. */
const stuckGang: Addition = (author, story) => {
  const gang = story.actions.find((action) => action.kind === 'gang');
  if (gang === undefined) return story;
  const { plan } = gang;
  const stick: Action = { kind: 'stick', app: appOf(plan, author.pick([plan.head, plan.worker])) };
  const labels = { [MODEL]: MODELS[0], [RACK]: 'r1' };
  const gpus = plan.worker.gpus && { gpus: 16 };
  const node: Action = { kind: 'node', name: 'node-gang', cpus: 16, labels, ...gpus };
  const added = [node, wait(15), stick, wait(author.pick([5, 45])), REST];
  return { ...story, actions: story.actions.toSpliced(lastRestIn(story) + 1, 0, ...added) };
};

const placeholders: Addition = (_author, story) => ({ ...story, hasPlaceholders: true });

/** Nothing happens for a long time. A short lease or half-life would make each second of it expensive. */
const longWait: Addition = (author, story) => {
  const isCheap =
    story.actions.filter(isJob).length <= MAX_JOBS_IN_LONG_WAIT &&
    !/killOperator|freshLeader|"fault"|roughness|hasStandby|halfLife/.test(JSON.stringify(story));
  const added = isCheap ? [wait(author.pick(LONG_WAIT_SECONDS)), REST] : [];
  return { ...story, actions: story.actions.toSpliced(lastRestIn(story) + 1, 0, ...added) };
};

/** A Job with a limit on its run time competes for room. Some lose a Pod before the limit. */
const runLimits: Addition = (author, story) => {
  const [name, role] = ['limited', anyRole(author, story)];
  const size = { cpus: author.pick([0.25, 1]), instances: author.pick([1, 2]) };
  const job: Action = { kind: 'limitedJob', name, role, ...size, seconds: author.pick([12, 30]) };
  const loss: Action[] = [wait(6), { kind: 'tenantDoes', name, what: 'evictPod' }];
  return role === '*'
    ? story
    : inserting(author, story, [job, ...(author.chance(0.6) ? loss : [])]);
};

/** A Pod of the chart comes to the cluster as the contests have left it, and is then replaced. */
const ownPods: Addition = (author, story) => {
  const name = 'own';
  const node = author.chance(0.4) && { node: 'node-1' };
  const added: Action[] = [
    { kind: 'ownPod', name, cpus: author.pick([0.5, 1, 2]), ...node },
    REST,
    { kind: 'tenantDoes', name, what: node ? 'deletePod' : 'rollOut' },
    REST,
  ];
  return { ...story, actions: story.actions.toSpliced(lastRestIn(story) + 1, 0, ...added) };
};

/** Most nodes get an actuator, and an ordinary Deployment borrows. */
const actuators: Addition = (author, story) => {
  const from = story.actions.findIndex(({ kind }) => kind === 'lend');
  const [lend, role] = [story.actions[from], anyRole(author, story)];
  if (lend?.kind !== 'lend') return story;
  const nodes = story.actions.flatMap((action) => (action.kind === 'node' ? action.name : []));
  const except = nodes.filter(() => author.chance(0.4));
  const equipped = {
    ...story,
    actions: story.actions.with(from, { ...lend, actuators: { except } }),
  };
  const size = { cpus: 0.5, instances: author.pick([1, 2, 3]), memGi: author.pick([1, 1, 2]) };
  const guest: Action = {
    kind: 'job',
    name: 'ordinary',
    role,
    isGuest: true,
    tier: 'revocable',
    ...size,
  };
  return role === '*' ? equipped : inserting(author, equipped, [guest]);
};

const ADDITIONS = {
  defaultRole,
  perAgent,
  crowd,
  brokenRollouts,
  questions,
  shortages,
  deadlines,
  stuckGang,
  placeholders,
  longWait,
  runLimits,
  ownPods,
  actuators,
} satisfies { readonly [Name in Feature]?: Addition };

/** The exact references know no addition, and a judge of usage history needs its story as it is. */
export const drawAdditions = (author: Author, story: Story): Story =>
  story.reference !== undefined || story.actions.some(({ kind }) => kind === 'pastUse')
    ? story
    : Object.entries(ADDITIONS).reduce(
        (before, [name, add]) => (author.has(name as Feature) ? add(author, before) : before),
        story,
      );
