import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Finding } from '../model/finding.ts';
import { surgeOf } from './judgeService.ts';
import { askedOf, type Notes } from './owner.ts';
import { type Instance, isGood, names, type Scene } from './scene.ts';
import { DEADLINE_SECONDS } from './story.ts';

// The oracles for one change of a healthy job.
// Source: docs/guide/updates.md and docs/guide/updates.md.

/** The operator stores the start of a deadline, and acts on its end, within this time. */
const REACTION_MS = 3000;

/** A version that passes no watch reaches only one batch, besides the extra instances. */
export function judgeSpread(scene: Scene, notes: Notes): readonly Finding[] {
  const { settings } = notes;
  const bad = scene.instances.filter(({ version, isStopping }) => !isGood(version) && !isStopping);
  const allowed = settings.update.batchSize + surgeOf(settings, notes.instances);
  if (bad.length <= allowed) return [];
  const message = `at most ${allowed} may have it, but these do: ${names(bad)}`;
  return [{ oracle: 'availability', kind: 'an unproven version spreads', message }];
}

/**
 * A version that is never ready fails at the deadline of its first Pod, which was created at
 * `triedMs`. Only the replacement of a lost Pod gets a new deadline.
 */
export function judgeDeadline(scene: Scene, notes: Notes, triedMs: number): readonly Finding[] {
  if (askedOf(notes).behaviour !== 'neverReady' || notes.lostMs >= notes.askedMs) return [];
  const waitedMs = scene.nowMs - triedMs;
  if (scene.stalled !== undefined || waitedMs <= DEADLINE_SECONDS * 1000 + REACTION_MS) return [];
  const message = `${waitedMs / 1000} s after its first Pod the job says: ${scene.message}`;
  return [{ oracle: 'outcome', kind: 'a broken update outlives its deadline', message }];
}

/** New constraints restart no ready instance on a node that none of them has excluded. */
export function judgeMove({ pod, name }: Instance, { excluded }: Notes): readonly Finding[] {
  const isRestart = pod.metadata.annotations?.[ANNOTATION.intent] === 'restart';
  if (!isRestart || excluded.length === 0 || excluded.includes(pod.spec.nodeName)) return [];
  const message = `${name} may stay on ${pod.spec.nodeName}`;
  return [
    { oracle: 'availability', kind: 'a constraint restarts an instance that meets it', message },
  ];
}
