import { createSeededRng } from '../../../common/model/seededRng.ts';
import { isoTime } from '../../../common/model/timestamps.ts';
import type { ClusterChange } from '../../../common/schema/changePreview.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { configFor } from '../../../sandbox/preview/copiedOperator.ts';
import { runCopy } from '../../../sandbox/preview/runCopy.ts';
import { takeSnapshot } from '../../../sandbox/preview/snapshot.ts';
import { managedBy, mezzo, namespaceOf, type Original, startOriginal } from './original.ts';
import { listIn } from './previewOf.ts';

const HISTORY_SECONDS = 90;
const COMPARED_SECONDS = 120;
/** The rules that the original's objects do not tell apart. */
const OTHER = /^(GangStopped|GangIncomplete|TaskKilled|OverLimit|Replaced)$/;

type Pick = <T>(...choices: readonly T[]) => T;

const CHANGES: Record<string, (pick: Pick, nowMs: number) => Partial<ClusterChange>> = {
  guarantee: (pick) => ({
    objects: [mezzo('Quota', 'c', { role: 'c', guarantees: { cpus: pick('10', '14') } })],
  }),
  weight: (pick) => ({ objects: [mezzo('Role', 'c', { path: 'c', weight: pick(3, 8) })] }),
  drain: (pick, nowMs) => ({
    objects: [
      mezzo('MaintenanceWindow', 'repair', {
        start: isoTime(nowMs),
        durationSeconds: 600,
        agents: [pick('node-1', 'node-2')],
      }),
    ],
  }),
  removal: (pick) => ({ removeNodes: [pick('node-1', 'node-2')] }),
  addition: () => ({ addNodes: ['node-1'] }),
  limit: (pick) => ({
    objects: [mezzo('Quota', 'a', { role: 'a', limits: { cpus: pick('2', '4') }, force: true })],
  }),
  pool: (pick) => ({
    objects: [
      mezzo('Pool', 'own', { selector: { 'kubernetes.io/hostname': pick('node-1', 'node-2') } }),
    ],
  }),
  reservation: () => ({
    objects: [mezzo('Reservation', 'c', { role: 'c', agent: 'node-1', resources: { cpus: '4' } })],
  }),
  namespace: (pick) => ({ objects: [namespaceOf('a', managedBy(pick('b', 'c')))] }),
};

/** Fills a cluster with the work of a and b, and lets c come late. Some Pods end on the way. */
function drawHistory(original: Original, pick: Pick): void {
  for (let at = 0; at < 12; at += 1) {
    const form = pick('service', 'adhoc', 'gang', 'deployment', 'deployment', 'job', 'stateful');
    const [instances, isAdhoc] = [pick(1, 2, 3, 4), /adhoc|gang|job/.test(form)];
    const job = {
      name: `${form}${at}`,
      instances,
      isAdhoc,
      isStateful: form === 'stateful',
      role: at < 8 ? pick('a', 'a', 'b') : pick('b', 'c', 'c', 'c'),
      cpus: pick(1, 1, 2, 3),
      priority: pick(0, 0, 0, 1),
      tier: pick('production', ...Array<'preemptible'>(7).fill('preemptible')),
      isGuest: /deployment|job|stateful/.test(form),
      ...(form === 'gang' && { spec: { gang: { minCount: instances } } }),
      ...(form === 'service' && instances > 2 && { minAvailable: instances - 1 }),
      ...(isAdhoc && at < 2 && { runSeconds: pick(5, 15) }),
    } as const;
    original.clock.setTimer(1000 * (at * 6 + pick(0, 1, 2, 3, 4)), () => original.submit(job));
  }
}

/** Previews a drawn change of a drawn cluster, applies it, and compares the first two minutes. */
export async function compareSeed(seed: number, { blind = false } = {}) {
  const rng = createSeededRng(`preview ${seed}`);
  const pick: Pick = (...choices) => choices[rng.int(choices.length)] as never;
  const args = [
    `--reclaim=${pick('FairShare', 'FairShare', 'FairShare', 'Guarantee')}`,
    `--reclaim-after-seconds=${pick(0, 10, 30)}`,
    `--reclaim-min-run-seconds=${pick(0, 30, 60, 120)}`,
  ];
  const nodes = Array.from({ length: pick(3, 4) }, () => pick(6, 8));
  const original = await startOriginal({
    nodes,
    args,
    seed: `${seed}`,
    sidecar: pick(undefined, '200m'),
  });
  drawHistory(original, pick);
  await original.clock.advance(1000 * HISTORY_SECONDS);
  const [kind, draw] = Object.entries(CHANGES)[seed % 9] as [string, (typeof CHANGES)[string]];
  const nowMs = original.clock.nowMs();
  const change = { objects: [], ...draw(pick, nowMs) };
  const config = configFor({ args });
  const snapshot = await takeSnapshot(listIn(original.api), config);
  // The copy lets no Pod end by itself.
  const ending = ((snapshot.get(PODS) ?? []) as Pod[])
    .filter((pod) => JSON.stringify(pod).includes('SIM_DURATION_SECONDS'))
    .map(({ metadata }) => `${metadata.namespace}/${metadata.name} other`);
  const { victims, errors } = await runCopy(
    { snapshot, nowMs, config },
    blind ? { objects: [] } : change,
    COMPARED_SECONDS,
  );
  const predicted = victims.map(({ pod, rule }) => `${pod} ${rule.replace(OTHER, 'other')}`);
  const stops = await original.stopsWithin(COMPARED_SECONDS, () => original.apply(change));
  const real = stops.filter((stop) => predicted.includes(stop) || !ending.includes(stop));
  return {
    kind,
    matched: real.filter((stop) => predicted.includes(stop)),
    missed: real.filter((stop) => !predicted.includes(stop)),
    extra: predicted.filter((stop) => !real.includes(stop)),
    errors: [...errors],
  };
}
