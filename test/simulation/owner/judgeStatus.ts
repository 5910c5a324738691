import { decodeIndexRanges } from '../../../common/model/indexRanges.ts';
import { LABEL } from '../../../common/model/labels.ts';
import type { Finding } from '../model/finding.ts';
import { restartDueMs } from './judgeOutcome.ts';
import { askedOf, type Notes } from './owner.ts';
import { type Instance, isGood, names, readyOf, type Scene } from './scene.ts';

const finding = (kind: string, message: string): Finding => ({ oracle: 'status', kind, message });

/** Checks the conditions that tools wait for. They must be true at every moment. */
export function judgeConditions(scene: Scene, notes: Notes): readonly Finding[] {
  const { isObserved, isReady, isReconciling, stalled, reason, message } = scene;
  if (!isObserved) return [];
  if (Number(isReady) + Number(isReconciling) + Number(stalled !== undefined) !== 1) {
    const all = `Ready ${isReady} (${reason}), Reconciling ${isReconciling}, Stalled ${stalled}`;
    return [finding('not exactly one of Ready, Reconciling and Stalled is true', all)];
  }
  const { state, finishedAt, lostAgents = [] } = scene.status.update ?? {};
  const healthy = lostAgents.filter((agent) => !notes.nodesLostMs.has(agent));
  if (healthy.length > 0) return [finding('an update blames a healthy node', healthy.join(', '))];
  if (state === 'ROLLED_FORWARD' && askedOf(notes).behaviour === 'invalid')
    return [finding('ROLLED_FORWARD for a refused template', message)];
  if (isReconciling && state === 'ABORTED' && finishedAt === undefined)
    return [finding('Reconciling although the update is aborted', `${reason}: ${message}`)];
  if (!isReady) return [];
  const asked = askedOf(notes);
  if (!isGood(asked)) return [finding(`Ready when asked for ${asked.behaviour}`, message)];
  const others = readyOf(scene).filter(({ version }) => version !== asked);
  if (others.length > 0)
    return [finding('Ready while another version runs', `not ${asked.image}: ${names(others)}`)];
  const old = readyOf(scene).filter(({ createdMs }) => createdMs < (restartDueMs(notes) ?? 0));
  return old.length === 0 ? [] : [finding('Ready before a restart is over', names(old))];
}

/** A figure of the status, and the range in which the Pods put it. */
type Figure = readonly [what: string, said: number | undefined, least: number, most?: number];

/** Compares the figures of a job at rest with its Pods. */
export function judgeFigures(scene: Scene, notes: Notes): readonly Finding[] {
  const { status, instances, message } = scene;
  const { counts = {} } = status;
  const ready = readyOf(scene).length;
  // An instance that has lost its readiness may still count as running.
  const running = instances.filter(
    ({ isReady, version }) => isReady || version.behaviour === 'flaps',
  );
  const [, saidRunning, saidDesired] = /^(\d+) of (\d+) instances run/.exec(message) ?? [];
  const asked = instances.filter(({ version }) => version === askedOf(notes)).length;
  const figures: readonly Figure[] = [
    ['counts.desired', counts.desired, notes.instances],
    ['counts.running', counts.running ?? 0, ready, running.length],
    ['replicas', status.replicas, instances.length],
    ['"N of M instances run"', Number(saidRunning ?? ready), ready, running.length],
    ['"of M instances"', Number(saidDesired ?? notes.instances), notes.instances],
    ...(scene.isReady ? [['counts.updated', counts.updated, notes.instances] as const] : []),
    ...[...message.matchAll(/(\d+) of them with/g)].map(
      ([, said]): Figure => ['"N of them"', Number(said), 0, asked],
    ),
    ...[...message.matchAll(/(\d+) of \d+ instances run revision (\d+)/g)].map(
      ([, said, revision]): Figure => {
        const those = ofRevision(scene, Number(revision));
        const least = those.filter(({ isReady, version }) => isReady && isGood(version)).length;
        return ['"N instances run revision R"', Number(said), least, those.length];
      },
    ),
  ];
  const numbers = decodeIndexRanges(status.numbers ?? '');
  const unlisted = instances.filter(({ number }) => !numbers.has(number));
  return [
    ...figures
      .filter(([, said = -1, least, most = least]) => said < least || said > most)
      .map(([what, said, least]) =>
        finding(`${what} is wrong`, `${what} is ${said}, the Pods make it ${least}: ${message}`),
      ),
    ...(unlisted.length === 0
      ? []
      : [finding('status.numbers is wrong', `${status.numbers} lacks ${names(unlisted)}`)]),
  ];
}

/** Pods of one revision may differ in a suffix of their hash while they wait for a restart. */
function ofRevision({ status, instances }: Scene, number: number): readonly Instance[] {
  const stem = (hash = ''): string | undefined => hash.split('--')[0];
  const { hash } = status.revisions?.find(({ revision }) => revision === number) ?? {};
  return instances.filter(
    ({ pod }) => stem(pod.metadata.labels?.[LABEL.templateHash]) === stem(hash),
  );
}
