import { ANNOTATION } from '../../../common/model/labels.ts';
import type { Finding } from '../model/finding.ts';
import { matches } from '../model/observed/cluster.ts';
import { askedOf, type Notes } from './owner.ts';
import { type Instance, isGood, names, readyOf, type Scene } from './scene.ts';
import type { Settings } from './story.ts';

// The oracles for what the job's clients notice: ready instances, and their ports.

/** How long the operator may still act on the former number of instances, or take to scale. */
const SCALING_MS = 500;
/** A change of a secret begins its update within this time, because the secret is polled. */
const CONFIG_CHECK_MS = 5_000;

const isScaling = ({ scaled }: Notes, nowMs: number): boolean =>
  scaled !== undefined && nowMs <= (scaled.seenMs ?? nowMs) + SCALING_MS;

/** The number of extra instances that an update may start. */
export const surgeOf = ({ minAvailable = 0, form, update }: Settings, instances: number): number =>
  update.maxSurge ?? Number(form === 'podTemplate' || minAvailable >= instances);

/**
 * The number of instances that must stay ready when the operator stops a ready one.
 * Source: docs/guide/updates.md, and the description of `update.maxSurge`.
 */
function promised({ settings }: Notes, instances: number): number {
  const { minAvailable = 0, update } = settings;
  const surge = surgeOf(settings, instances);
  return Math.max(surge > 0 ? instances : instances - update.batchSize, minAvailable);
}

/** Judges the operator's stop of a ready instance. `scene` is from just after the stop. */
export function judgeStop(stopped: Instance, scene: Scene, notes: Notes): readonly Finding[] {
  if (!isGood(stopped.version)) return [];
  const from = isScaling(notes, scene.nowMs) ? notes.scaled?.from : undefined;
  const least = Math.min(
    promised(notes, notes.instances),
    promised(notes, from ?? notes.instances),
  );
  const ready = readyOf(scene).length;
  if (ready >= least) return [];
  const isBelowSla = ready < (notes.settings.minAvailable ?? 0);
  return [
    {
      oracle: 'availability',
      kind: `a stop breaks ${isBelowSla ? 'sla.minAvailable' : 'batchSize or maxSurge'}`,
      message: `the stop of ${names([stopped])} leaves ${ready} ready, and ${least} are promised`,
    },
  ];
}

/** An update stops no further ready instance while a whole batch of new ones is still being watched. */
export function judgePace(stopped: Instance, scene: Scene, notes: Notes): readonly Finding[] {
  const asked = askedOf(notes);
  const { batchSize, watchSeconds } = notes.settings.update;
  const isReplaced = stopped.pod.metadata.annotations?.[ANNOTATION.intent] === 'restart';
  // Only a good version that has lost no node is certain to be the target of the update.
  const isTarget = isGood(asked) && !notes.onDeadNodes.has(asked);
  if (!isReplaced || !isTarget || stopped.version === asked) return [];
  const noticedMs = notes.rotatedMs === undefined ? 0 : notes.rotatedMs + CONFIG_CHECK_MS;
  const askedMs = Math.max(notes.askedMs, notes.restart?.atMs ?? 0, noticedMs);
  const sinceMs = Math.max(askedMs + SCALING_MS, scene.nowMs - (watchSeconds - 1) * 1000);
  const watched = scene.instances.filter(
    ({ version, isStopping, createdMs }) => version === asked && !isStopping && createdMs > sinceMs,
  );
  if (watched.length < batchSize || isScaling(notes, sinceMs)) return [];
  const message = `${names([stopped])} is stopped while ${names(watched)} must still be watched`;
  return [{ oracle: 'availability', kind: 'a stop does not wait for watchSeconds', message }];
}

/** Whether the operator stopped this instance to scale down, and not to replace it. */
export const isScaledAway = ({ pod }: Instance, { nowMs }: Scene, notes: Notes): boolean =>
  isScaling(notes, nowMs) &&
  (notes.scaled?.from ?? 0) > notes.instances &&
  pod.metadata.annotations?.[ANNOTATION.intent] !== 'restart';

/** Judges the choice of a ready instance for scaling down, once all stops have been made. */
export function judgeScaling(stopped: Instance, scene: Scene, notes: Notes): readonly Finding[] {
  const staying = scene.instances.filter(({ isStopping }) => !isStopping);
  const bad = staying.filter(({ version }) => !isGood(version));
  const isNeeded = staying.length - bad.length < notes.instances;
  if (stopped.version !== notes.proven.at(-1) || bad.length === 0 || !isNeeded) return [];
  return [
    {
      oracle: 'availability',
      kind: 'scaling down stops a good instance before a bad one',
      message: `${names([stopped])} is stopped, and ${names(bad)} stays`,
    },
  ];
}

/** Finds the ports of ready instances to which the job's Service leads no call. */
export function judgePorts(scene: Scene, { settings }: Notes): readonly Finding[] {
  if (!settings.hasDiscovery) return [];
  const { selector, ports = [] } = scene.service?.spec ?? {};
  return readyOf(scene).flatMap((instance) => {
    const isSelected =
      selector !== undefined && matches(selector, instance.pod.metadata.labels ?? {});
    const isServed = (name: string, number: number): boolean =>
      ports.some(
        ({ port, targetPort }) => port === number && [name, number].includes(targetPort ?? port),
      );
    return Object.entries(instance.version.ports)
      .filter(([name, number]) => !isSelected || !isServed(name, number))
      .map(([name, number]) => ({
        oracle: 'ports',
        kind: 'a port is not served',
        message: `the Service does not lead to port ${name}=${number} of ${names([instance])}`,
      }));
  });
}
