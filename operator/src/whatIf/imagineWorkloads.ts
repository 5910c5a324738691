import type { JobFault } from '../../../common/model/job.ts';
import { podSetKeysOf } from '../guests/guestBook.ts';
import { type GuestPod, membersAmong } from '../guests/rules/members.ts';
import { gatherSupposedClaims, supposeDemand } from '../guests/supposeDemand.ts';
import { nextSlice } from '../runtime/inSlices.ts';
import { imagineJob } from './imagineJob.ts';
import { type ImaginedGuests, imagineOwner } from './imagineOwner.ts';
import { linesOf } from './lines.ts';
import type { SupposedCluster } from './supposeCluster.ts';
import type { ImaginedManifest, Line, Subject } from './types.ts';

/** Once the workloads of a manifest ask for this many tasks, the further ones are not evaluated. */
const MAX_TASKS = 1_000;
const WORKLOADS_PER_SLICE = 10;

export interface Demand {
  /** One for each workload of the manifest, in its order. */
  readonly subjects: readonly Subject[];
  /** In the order of the manifest. */
  readonly lines: readonly Line[];
  /** What joining the Pods of several workloads has added to `Subject.known`. */
  readonly added: ReadonlyMap<Subject, { readonly why?: string; readonly expected: number }>;
}

/** Returns the tasks that the workloads of a manifest would ask for. */
export async function imagineWorkloads(
  cluster: SupposedCluster,
  workloads: ImaginedManifest['workloads'],
): Promise<Demand> {
  const [subjects, lines, guests] = [[] as Subject[], [] as Line[], [] as ImaginedGuests[]];
  for (const [index, workload] of workloads.entries()) {
    if (cluster.sliceMs !== undefined && (index + 1) % WORKLOADS_PER_SLICE === 0)
      await nextSlice(cluster.clock);
    if (subjects.reduce((sum, { known }) => sum + known.asked, 0) >= MAX_TASKS) {
      subjects.push(leftOut(workload));
    } else if ('job' in workload) {
      const job = await imagineJob(cluster, workload);
      subjects.push(job.subject);
      lines.push(...job.lines);
    } else {
      const owner = await imagineOwner(cluster, workload);
      subjects.push(owner.subject);
      guests.push(owner);
    }
  }
  const added = new Map<Subject, { why?: string; expected: number }>();
  for (const set of podSetsOf(guests)) lines.push(...(await linesOfSet(cluster, set, added)));
  const positionOf = ({ subjects: [first] }: Line): number => subjects.indexOf(first);
  lines.sort((left, right) => positionOf(left) - positionOf(right));
  return { subjects, lines, added };
}

function leftOut(workload: ImaginedManifest['workloads'][number]): Subject {
  const { name, namespace = '' } = ('job' in workload ? workload.job : workload.object).metadata;
  const unjudged = `the workloads before it already ask for ${MAX_TASKS} instances`;
  const known = { running: 0, wanted: 0, asked: 0, unjudged };
  return { name, namespace, known, tasks: [], claims: [], isDeferred: false, shrinks: false };
}

type PodSet = ReadonlyMap<GuestPod, ImaginedGuests>;

/** The Pods of several objects share a PodSet if they name one gang. */
function podSetsOf(guests: readonly ImaginedGuests[]): readonly PodSet[] {
  const all = guests.flatMap((owner) => owner.pods.map((pod) => [pod, owner] as const));
  const sets = Map.groupBy(all, ([pod, { subject }]) =>
    [podSetKeysOf(pod), subject.isDeferred].join(),
  );
  return Array.from(sets.values(), (members) => new Map(members));
}

async function linesOfSet(
  cluster: SupposedCluster,
  set: PodSet,
  added: Map<Subject, { why?: string; expected: number }>,
): Promise<readonly Line[]> {
  const [[head, first]] = [...set] as [[GuestPod, ImaginedGuests]];
  // Further members of a gang that runs start one by one.
  const real = cluster.world.pods.byIndex('podSet', podSetKeysOf(head)[0] ?? '');
  const hasStarted = membersAmong(real).staying.length > 0;
  const owners = new Map(
    Array.from(set, ([pod, owner]) => [
      hasStarted ? { ...pod, guest: { ...pod.guest, gang: undefined } } : pod,
      owner,
    ]),
  );
  const pods = [...owners.keys()];
  const claims = await gatherSupposedClaims(cluster, first.question.mayReadClaims ? pods : []);
  // The first Pod ties a volume to its agent, and the others follow. `placeLine` plays both steps.
  const tying = [...claims.values()].find(
    (each) => each?.oneByOne && each.exclusive && !each.onePod,
  );
  const once = Array.from(
    claims,
    ([shape, each]) =>
      [shape, each && each === tying ? { ...each, oneByOne: false } : each] as const,
  );
  const { pending, blocked } = supposeDemand(cluster, pods, new Map(once));
  for (const [pod, fault] of blocked) {
    const { subject, question } = owners.get(pod) ?? first;
    added.set(subject, { expected: 0, why: faultText(fault, question), ...added.get(subject) });
  }
  const tasks = pending.map(({ pod, task }) => ({
    task,
    subject: ((!task.isExpected && owners.get(pod)) || first).subject,
  }));
  const before = added.get(first.subject);
  const expected = tasks.filter(({ task }) => task.isExpected).length + (before?.expected ?? 0);
  added.set(first.subject, { ...before, expected });
  const together = tasks[0]?.task.group.gang?.minCount ?? 0;
  return linesOf(tasks, together).map((line) => (together > 0 ? line : { ...line, claims: tying }));
}

/** The message of `NamespaceNotAllowed` lists the namespaces of the role. */
const faultText = ({ reason, message }: JobFault, question: ImaginedGuests['question']): string =>
  reason === 'NamespaceNotAllowed' && question.hidesOtherNamespaces
    ? 'its role may not be used from this namespace; ask the platform team to add it to spec.namespaces of the Role'
    : message;
