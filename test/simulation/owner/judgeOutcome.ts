import type { Finding } from '../model/finding.ts';
import { askedOf, type Notes } from './owner.ts';
import { type Instance, isGood, names, readyOf, type Scene } from './scene.ts';

// A job may rest in three ways: it is ready, it is stalled, or it waits for its owner.

const finding = (kind: string, message: string): Finding => ({ oracle: 'outcome', kind, message });

/** Returns the reasons why this scene is no right end of the story so far. */
export function judgeOutcome(scene: Scene, notes: Notes): readonly Finding[] {
  const { reason, message, stalled } = scene;
  if (!scene.isObserved)
    return [finding('the spec is not observed', `generation ${scene.generation} is not observed`)];
  if (scene.spec.update?.revision !== undefined && notes.rollback === undefined)
    return [finding('a rollback outlives its template', 'spec.update.revision is still set')];
  if (scene.isReady) return judgeReady(scene, notes);
  if (stalled !== undefined) return judgeStalled(scene, notes, stalled);
  // The reason may name failing instances instead, and then `status.update` reports the pause.
  const isShort = readyOf(scene).length < notes.instances;
  if (
    reason === 'UpdatePaused' ||
    (isShort && scene.status.update?.state === 'ROLL_FORWARD_PAUSED')
  )
    return judgeWaiting(scene, notes);
  const { behaviour } = askedOf(notes);
  return [finding(`stays ${reason} when asked for ${behaviour}`, `${reason}: ${message}`)];
}

function judgeReady(scene: Scene, notes: Notes): readonly Finding[] {
  const asked = askedOf(notes);
  const others = scene.instances.filter(({ version }) => version !== asked);
  if (!isGood(asked) || others.length > 0)
    return [finding('Ready, but not with a good request', `${asked.image} was asked for`)];
  const misplaced = scene.instances.filter(
    ({ pod }) => pod.spec.nodeName === notes.excluded.at(-1),
  );
  if (misplaced.length > 0) return [finding('Ready on an excluded node', names(misplaced))];
  return [
    ...incomplete(scene, notes, 'Ready'),
    ...stale(scene, restartDueMs(notes), 'Ready', 'restart'),
    ...withOldSecret(scene, notes, 'Ready'),
  ];
}

/** The time of the restart that all instances owe. A later rollback by hand replaces the request. */
export const restartDueMs = ({ restart, rollback }: Notes): number | undefined =>
  restart !== undefined && restart.atMs >= (rollback?.atMs ?? 0) ? restart.atMs : undefined;

const failsInUpdate = (notes: Notes): boolean =>
  !isGood(askedOf(notes)) && askedOf(notes).behaviour !== 'invalid';

/** For each reason of Stalled, whether the story can have led to it. */
const STALLED_REASONS: { readonly [reason: string]: (notes: Notes, scene: Scene) => boolean } = {
  PodInvalid: (notes) => askedOf(notes).behaviour === 'invalid',
  RollingBack: (notes) => mayRollBack(notes),
  RolledBack: (notes) => mayRollBack(notes),
  UpdateFailed: (notes) =>
    failsInUpdate(notes) &&
    (notes.proven.length === 0 || notes.settings.update.rollbackOnFailure === false),
  UpdateAborted: (notes, { spec }) =>
    notes.aborted === askedOf(notes) && spec.update?.abort !== undefined,
  TemplateHeldBack: ({ rollback, restart, template }) =>
    rollback !== undefined && restart !== undefined && !isGood(template),
  AgentsFailing: (notes) => notes.onDeadNodes.has(askedOf(notes)),
  ProgressDeadlineExceeded: (notes, scene) =>
    (failsInUpdate(notes) && notes.proven.length === 0) || keepsLosingNodes(notes, scene),
};

/** One dead node costs an instance half of the deadline, so two in a row can use it up. */
const keepsLosingNodes = ({ nodesLostMs }: Notes, { nowMs, spec }: Scene): boolean =>
  [...nodesLostMs.values()].filter(
    (ms) => nowMs - ms < 2000 * (spec.update?.progressDeadlineSeconds ?? 0),
  ).length >= 2;

const mayRollBack = (notes: Notes): boolean =>
  failsInUpdate(notes) &&
  notes.fallbacks.size > 0 &&
  notes.settings.update.rollbackOnFailure !== false;

/** Tools give up at the first sight of Stalled, so its reason must be true at every moment. */
export function judgeStalledReason(scene: Scene, notes: Notes): readonly Finding[] {
  const { stalled, message, isObserved } = scene;
  if (!isObserved || stalled === undefined || STALLED_REASONS[stalled]?.(notes, scene)) return [];
  const { image, behaviour } = askedOf(notes);
  return [
    finding(
      `Stalled with ${stalled} when asked for ${behaviour}`,
      `${image} was asked for, and the job says ${stalled}: ${message}`,
    ),
  ];
}

function judgeStalled(scene: Scene, notes: Notes, reason: string): readonly Finding[] {
  if (reason === 'RollingBack') return [finding('a rollback never ends', scene.message)];
  if (reason === 'RolledBack') return judgeRolledBack(scene, notes);
  if (reason === 'TemplateHeldBack') return judgeReady(scene, notes);
  if (reason === 'PodInvalid') return judgeRefused(scene, notes);
  if (reason === 'AgentsFailing' && scene.approval === undefined)
    return [finding('AgentsFailing names no approval', scene.message)];
  return [];
}

function judgeRolledBack(scene: Scene, notes: Notes): readonly Finding[] {
  const versions = new Set(scene.instances.map(({ version }) => version));
  if (versions.size > 1 || [...versions].some((version) => !notes.fallbacks.has(version))) {
    const right = [...notes.fallbacks].map(({ image }) => image).join(' or ');
    const message = `${right} should run, but these do: ${names(scene.instances)}`;
    return [finding('RolledBack, but not to the last good version', message)];
  }
  // The owner may have aborted a rotation because of the new secret, so no rollback completes it.
  const isHeld = notes.isPaused || (notes.abortedMs ?? -1) >= (notes.rotatedMs ?? 0);
  return [
    ...incomplete(scene, notes, 'RolledBack'),
    ...(isHeld ? [] : withOldSecret(scene, notes, 'RolledBack')),
  ];
}

/** A refused template harms nothing that runs, and restarts and secrets still reach it. */
function judgeRefused(scene: Scene, notes: Notes): readonly Finding[] {
  if (notes.proven.length === 0) return [];
  const { restart, askedMs, isPaused } = notes;
  const restartMs = restart?.isRefused && restart.atMs >= askedMs ? restart.atMs : undefined;
  const isHeld = isPaused || scene.approval !== undefined || notes.aborted !== undefined;
  if (scene.instances.some(({ version }) => !isGood(version))) return [];
  return [
    ...tooFew(scene, notes, 'PodInvalid'),
    ...(isHeld ? [] : stale(scene, restartMs, 'PodInvalid', 'restart')),
    ...(isHeld ? [] : withOldSecret(scene, notes, 'PodInvalid')),
  ];
}

function judgeWaiting(scene: Scene, notes: Notes): readonly Finding[] {
  const asked = askedOf(notes);
  const { rollback, isPaused, restart, rotatedMs } = notes;
  const renewedMs = Math.max(restart?.atMs ?? -1, rotatedMs ?? -1);
  if (rollback !== undefined && renewedMs < rollback.atMs)
    return [finding('a rollback by hand waits for its owner', scene.message)];
  if (!isPaused) {
    if (scene.approval === undefined || notes.settings.update.steps === undefined)
      return [finding('UpdatePaused without a pause or an approval', scene.message)];
    if (!isGood(asked)) return [finding(`${asked.behaviour} passes a step`, scene.message)];
    if (notes.proven.includes(asked) && renewedMs < 0 && notes.excluded.length === 0)
      return [finding('a version that was good needs an approval', scene.message)];
  }
  const isAllGood = isGood(asked) && scene.instances.every(({ version }) => isGood(version));
  // Instances keep their template meanwhile, even one that has never started.
  return isAllGood && notes.proven.length > 0 ? tooFew(scene, notes, 'UpdatePaused') : [];
}

function tooFew(scene: Scene, { instances }: Notes, state: string): readonly Finding[] {
  const ready = readyOf(scene).length;
  if (ready >= instances) return [];
  return [finding(`${state}, and instances are missing`, `${ready} of ${instances} are ready`)];
}

/** Checks that exactly the requested instances run, with the numbers that they had before. */
function incomplete(scene: Scene, notes: Notes, state: string): readonly Finding[] {
  const { instances } = scene;
  if (instances.length > notes.instances)
    return [finding(`${state}, and extra instances remain`, names(instances))];
  const missing = tooFew(scene, notes, state);
  const numbers = numbersOf(instances);
  if (missing.length > 0 || numbers === (notes.numbers ?? numbers)) return missing;
  const message = `the instances were ${notes.numbers} and are ${numbers}`;
  return [finding(`${state}, and the instance numbers have changed`, message)];
}

export const numbersOf = (instances: readonly Instance[]): string =>
  instances.map(({ number }) => number).join(' ');

function stale(
  { instances }: Pick<Scene, 'instances'>,
  sinceMs: number | undefined,
  state: string,
  cause: string,
): readonly Finding[] {
  const old = instances.filter(({ createdMs }) => createdMs < (sinceMs ?? 0));
  if (old.length === 0) return [];
  return [finding(`${state}, and a ${cause} is lost`, `older than the ${cause}: ${names(old)}`)];
}

/** A container reads the secret when it starts, which is at most this long after its Pod's creation. */
const MAX_START_MS = 1000;

function withOldSecret(scene: Scene, { rotatedMs }: Notes, state: string): readonly Finding[] {
  const instances = scene.instances.filter(({ version }) => version.usesSecret);
  const sinceMs = rotatedMs === undefined ? undefined : rotatedMs - MAX_START_MS;
  return stale({ instances }, sinceMs, state, 'rotation');
}
