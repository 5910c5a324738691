import { ownerKeyOf } from '../../../common/model/ownerKey.ts';
import { gangOwnerOf } from '../../../common/schema/gangOwner.ts';
import { controllerOf, guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import { Cluster } from '../cluster.ts';
import type { Answer } from '../command.ts';
import type { KubeObject } from '../objects.ts';
import { explainPods, isUnschedulable, type PodEvent, waitsForMezzo } from './explainPods.ts';
import { isNamedBy } from './ownerName.ts';

type Listed<T> = T & KubeObject;

const ownersOf = (pod: Pod) => [guestOwnerOf(pod), gangOwnerOf(pod) ?? []].flat();

/**
 * Explains why a Pod, or the Pods of an owner, wait. Returns undefined if the name matches nothing.
 * It reads only what the user may read, and does not call the operator.
 */
export async function whyPods(cluster: Cluster, name: string): Promise<Answer | undefined> {
  const all = await cluster.list<Listed<Pod>>('pods');
  const named = all.filter(
    (pod) =>
      isNamedBy(name, { kind: 'Pod', name: pod.metadata.name }) ||
      ownersOf(pod).some((owner) => isNamedBy(name, owner)),
  );
  const pods = named.length > 0 ? named : await podsOfCronJob(cluster, name, all);
  if (pods === undefined) return undefined;
  const gated = pods.filter(waitsForMezzo);
  const waiting = [...gated, ...pods.filter(isUnschedulable)];
  const sets = waiting.length === 0 ? [] : await pendingSetsOf(cluster, waiting);
  // Only the operator knows the PodSet of a gated Pod, and the PodSet of a gang names one owner.
  const isUnclear =
    sets.length === 0 || (pods.length === 1 && (sets.length > 1 || sets.some(hasFault)));
  const selector = `--field-selector=involvedObject.uid=${gated[0]?.metadata.uid}`;
  const events =
    gated.length > 0 && isUnclear ? await cluster.list<PodEvent>('events', selector) : [];
  const text = explainPods({ pods, sets, events });
  return { text, data: { pods: pods.length, gated: gated.length, why: text, podSets: sets } };
}

/** Returns the Pods of the Jobs of a CronJob of Kubernetes, or undefined if `text` names none. */
async function podsOfCronJob(cluster: Cluster, text: string, pods: readonly Pod[]) {
  const name = text.slice(text.indexOf('/') + 1);
  if (!isNamedBy(text, { kind: 'CronJob', name }) || text.includes('.mezzo.dev/')) return undefined;
  const [cron] = await cluster.find<KubeObject>(`cronjobs.batch/${name}`);
  if (cron === undefined) return undefined;
  const runs = (await cluster.list<Listed<Pick<Pod, 'metadata'>>>('jobs.batch'))
    .filter((job) => controllerOf(job)?.uid === cron.metadata.uid)
    .map(({ metadata }) => metadata.uid);
  return pods.filter((pod) => runs.includes(controllerOf(pod)?.uid));
}

/** The fault may be that of another member. */
const hasFault = ({ status }: PodSetObject): boolean =>
  status?.conditions?.some(({ reason }) => reason !== 'Pending') === true;

async function pendingSetsOf(
  cluster: Cluster,
  pods: readonly Pod[],
): Promise<readonly PodSetObject[]> {
  const owners = new Set(pods.flatMap(ownersOf).map((owner) => ownerKeyOf('', owner)));
  // A user who may not list PodSets still gets the reason from the events.
  const sets = await cluster.list<Listed<PodSetObject>>('podsets.mezzo.dev').catch(() => []);
  return sets.filter(
    ({ spec, status }) => status?.pending && owners.has(ownerKeyOf('', spec.owner)),
  );
}
