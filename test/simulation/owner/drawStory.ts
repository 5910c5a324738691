import type { Rng } from '../../../common/ports/rng.ts';
import type { Action, BadDay, Behaviour, Settings, Step, Story, Version } from './story.ts';

type Weights<Name extends string> = { readonly [Key in Name]: number };

const MAX_INSTANCES = 5;

const ACTIONS: Weights<Action['kind']> = {
  apply: 10,
  rollBack: 4,
  undoRollback: 1,
  restart: 3,
  scale: 4,
  pause: 2,
  resume: 3,
  approve: 4,
  abort: 2,
  rotateSecret: 4,
  losePod: 2,
  loseNode: 1,
  killOperator: 1,
  constrain: 0,
};

/** The troubles of a bad day. Most come from an autoscaler. */
const TROUBLES = { scale: 8, loseNode: 2, losePod: 1, killOperator: 1 } as const;
const BAD_DAY_VERSIONS = { neverReady: 4, killsNodes: 3, crashesLate: 1, good: 2 } as const;

const BEHAVIOURS: Weights<Behaviour> = {
  good: 7,
  crashesEarly: 2,
  crashesLate: 2,
  flaps: 1,
  neverReady: 1,
  invalid: 2,
  tooBig: 1,
  killsNodes: 0,
};

/** Only the watch of an update exposes these two, and a job that never worked may have no update. */
const WITHOUT_WATCH: Weights<Behaviour> = { ...BEHAVIOURS, crashesLate: 0, flaps: 0 };

const PORTS = [{ web: 8080 }, { http: 9090 }, { http: 8080, admin: 9090 }] as const;
const GAPS = [0, 0, 100, 700, 2000, 4000, 7000, 12_000, 'rest', 'rest', 'rest'] as const;

const chance = (rng: Rng, share: number): boolean => rng.next() < share;
const pick = <T>(rng: Rng, items: readonly T[]): T => items[rng.int(items.length)] as T;

const weighted = <Name extends string>(rng: Rng, weights: Weights<Name>): Name =>
  pick(
    rng,
    (Object.keys(weights) as Name[]).flatMap((name) => Array<Name>(weights[name]).fill(name)),
  );

/** Draws a job and two to six actions. Most stories begin with a good version at rest. */
export function drawStory(rng: Rng): Story {
  const instances = pick(rng, [1, 1, 2, 2, 2, 3, 3, 3, 4, MAX_INSTANCES]);
  const settings = drawSettings(rng, instances);
  const beginsWell = chance(rng, 0.9);
  const behaviours = beginsWell ? BEHAVIOURS : WITHOUT_WATCH;
  const first = drawVersion(rng, 1, beginsWell ? 'good' : weighted(rng, behaviours));
  const steps: Step[] = [];
  const versions = [first];
  for (let left = 2 + rng.int(5); left > 0; left -= 1) {
    const kind = weighted(rng, actionWeights(settings, steps));
    const action = drawAction(rng, kind, { settings, versions, behaviours });
    if (action.kind === 'apply') versions.push(action.version);
    const gap = beginsWell && steps.length === 0 ? 'rest' : pick(rng, GAPS);
    steps.push({ after: gap === 'rest' ? gap : gap + rng.int(gap / 2 + 1), action });
  }
  const badDay = chance(rng, 0.6) && {
    badDay: drawBadDay(rng, { settings, versions, behaviours }),
  };
  const gate = settings.form === 'podTemplate' && chance(rng, 0.3) && { hasGate: true };
  return { settings: { ...settings, ...gate }, instances, first, steps, ...badDay };
}

/** Draws a new version or new constraints, and up to four troubles. */
function drawBadDay(rng: Rng, draft: Draft): BadDay {
  const number = draft.versions.length + 1;
  const movesOnly = chance(rng, 0.3);
  const change: Action = movesOnly
    ? drawAction(rng, 'constrain', draft)
    : { kind: 'apply', version: drawVersion(rng, number + 1, weighted(rng, BAD_DAY_VERSIONS)) };
  const troubles = Array.from({ length: rng.int(5) }, () => ({
    after: 500 + rng.int(pick(rng, [4000, 12_000])),
    action: drawAction(rng, weighted(rng, { ...TROUBLES, constrain: movesOnly ? 8 : 0 }), draft),
  }));
  const instances = Math.max(3 + rng.int(MAX_INSTANCES - 2), leastInstances(draft.settings));
  return {
    repair: drawVersion(rng, number, 'good'),
    steps: [
      { after: 0, action: { kind: 'scale', instances } },
      { after: 'rest', action: change },
      ...troubles,
    ],
  };
}

/** The fewest instances with which the job can still be updated. */
const leastInstances = ({ minAvailable = 0, update }: Settings): number =>
  Math.max(1, minAvailable + Number(update.maxSurge === 0));

function drawSettings(rng: Rng, instances: number): Settings {
  const minAvailable = chance(rng, 0.4) ? 1 + rng.int(instances) : undefined;
  // Without an extra instance, a job whose instances must all stay available cannot be updated.
  const maxSurge = pick(rng, [undefined, undefined, minAvailable === instances ? 1 : 0, 1, 2]);
  const steps = [
    { instances: 1, approval: true },
    { instances: '50%', approval: chance(rng, 0.5) },
  ].slice(0, 1 + rng.int(2));
  return {
    form: pick(rng, ['template', 'podTemplate'] as const),
    hasDiscovery: chance(rng, 0.4),
    ...(minAvailable !== undefined && { minAvailable }),
    update: {
      batchSize: pick(rng, [1, 1, 2, 3]),
      watchSeconds: 4 + rng.int(2),
      ...(maxSurge !== undefined && { maxSurge }),
      ...(chance(rng, 0.15) && { waitForBatch: true }),
      ...(chance(rng, 0.4) && { followConfig: true }),
      ...(chance(rng, 0.1) && { rollbackOnFailure: false }),
      ...(chance(rng, 0.15) && { maxPerInstanceFailures: 1 }),
      ...(chance(rng, 0.25) && { steps }),
    },
  };
}

const drawVersion = (rng: Rng, number: number, behaviour: Behaviour): Version => ({
  image: `${behaviour.toLowerCase()}:${number}`,
  behaviour,
  ports: chance(rng, 0.4) ? pick(rng, PORTS) : { http: 8080 },
  usesSecret: chance(rng, 0.8),
});

/** Leaves out the actions that cannot apply after the steps so far. */
function actionWeights({ update }: Settings, steps: readonly Step[]): Weights<Action['kind']> {
  const had = (kind: Action['kind']): boolean => steps.some(({ action }) => action.kind === kind);
  const hadUpdate = had('apply') || had('restart') || had('rotateSecret');
  return {
    ...ACTIONS,
    ...(steps.length === 0 && { apply: 3 * ACTIONS.apply }),
    ...(!had('apply') && { rollBack: 0 }),
    ...(!had('rollBack') && { undoRollback: 0 }),
    ...(!had('pause') && { resume: 0 }),
    ...(!hadUpdate && { abort: 0 }),
    ...((!hadUpdate || update.steps === undefined) && { approve: 0 }),
    ...(update.followConfig !== true && { rotateSecret: 0 }),
  };
}

interface Draft {
  readonly settings: Settings;
  /** The versions that were applied so far, in order. */
  readonly versions: readonly Version[];
  readonly behaviours: Weights<Behaviour>;
}

function drawAction(rng: Rng, kind: Action['kind'], draft: Draft): Action {
  const { settings, versions, behaviours } = draft;
  if (kind === 'apply') {
    const earlier = versions.filter((version) => version !== versions.at(-1));
    const version =
      earlier.length > 0 && chance(rng, 0.35)
        ? pick(rng, earlier)
        : drawVersion(rng, versions.length + 1, weighted(rng, behaviours));
    return { kind, version };
  }
  if (kind === 'scale') {
    const least = leastInstances(settings);
    const draws = [0, 1].map(() => least + rng.int(MAX_INSTANCES - least + 1));
    return { kind, instances: Math.min(...draws) };
  }
  if (kind === 'constrain')
    return { kind, excludes: pick(rng, [rng.int(60), rng.int(60), 'unused', 'nothing'] as const) };
  if (kind === 'rollBack') return { kind, restarts: chance(rng, 0.15) };
  if (kind === 'losePod' || kind === 'loseNode') return { kind, pick: rng.int(60) };
  return kind === 'killOperator' ? { kind, afterWrites: rng.int(4) } : { kind };
}
