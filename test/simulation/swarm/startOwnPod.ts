import { DaemonSet, Deployment } from '../guests/controllers.ts';
import { guestTemplate } from '../guests/guestPlan.ts';
import { sum } from '../model/facts/amounts.ts';
import { refusingBudgets } from '../model/fit/reference.ts';
import type { LivePod } from '../model/observed/cluster.ts';
import { pronounce, type Verdict } from './judges/judge.ts';
import type { Run } from './run.ts';
import type { OwnPod } from './story.ts';

const NAMESPACE = 'mezzo-system';
/** A new leader waits 60 s for the writes of the former one, and victims have a grace period. */
const PATIENCE_MS = 130_000;

/** Returns the affinity that the controller of DaemonSets gives a Pod. */
function pinnedTo(node: string): object {
  const matchFields = [{ key: 'metadata.name', operator: 'In', values: [node] }];
  const required = { nodeSelectorTerms: [{ matchFields }] };
  return {
    affinity: { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: required } },
  };
}

/** The Pod takes room as a production task without a role does, so it gets no reserved room. */
function judgeWaiting(
  { stage, observer: { cluster } }: Run,
  { name, cpus, node }: OwnPod,
): Verdict {
  const fitsWithout = (mayGo: (pod: LivePod) => boolean): boolean =>
    stage.facts.openNodes.some(({ metadata }) => {
      const agent = cluster.agents.find((each) => each.name === metadata.name);
      const staying = cluster.pods.filter((pod) => pod.node === metadata.name && !mayGo(pod));
      const reserved = cluster.reservations.filter(({ nodes }) => nodes.includes(metadata.name));
      const freeMillis =
        (agent?.allocatable.cpus ?? 0) -
        sum(reserved, ({ amounts }) => amounts.cpus) -
        sum(staying, (pod) => (pod.amounts.cpus ?? 0) - (pod.reserved.cpus ?? 0));
      return (node ?? metadata.name) === metadata.name && freeMillis >= 1000 * cpus;
    });
  const isPreemptible = ({ task, state }: LivePod): boolean =>
    task?.tier === 'preemptible' && state === 'running';
  const isUnprotected = (pod: LivePod): boolean =>
    isPreemptible(pod) &&
    refusingBudgets(
      cluster,
      cluster.pods.filter(({ labels }) => labels['app'] === pod.labels['app']),
    ).length === 0;
  return {
    subject: name,
    fault: fitsWithout(isPreemptible) && 'a Pod of the chart waits behind preemptible tasks',
    excuse: !fitsWithout(isUnprotected) && 'a disruption budget',
  };
}

/** Starts a Pod of Mezzo's chart, for which the operator must make room. */
export function startOwnPod(run: Run, plan: OwnPod): void {
  const { stage } = run;
  const { name, cpus, node } = plan;
  const labels = { 'app.kubernetes.io/component': node ? 'agent' : 'console' };
  const template = guestTemplate(name, { cpus, labels, ...(node && { podSpec: pinnedTo(node) }) });
  const options = { api: stage.api, name, namespace: NAMESPACE, replicas: 1, template };
  const owner = node ? new DaemonSet(options) : new Deployment(options);
  if (owner instanceof Deployment) {
    owner.strategy = { maxSurge: 1, maxUnavailable: 0 };
    owner.watchReplicaSets();
  }
  run.tenants.set(name, owner);
  const verdict = (): Verdict =>
    owner.pods.every(({ spec }) => spec.nodeName) ? { subject: name } : judgeWaiting(run, plan);
  run.judges.push({
    isAtRest: (quietMs) => quietMs > PATIENCE_MS || !verdict().fault,
    onRest: () => pronounce(run, 'Pods of the chart', 'due', verdict()),
  });
}
