import { GUEST_SETTING } from '../../../common/model/guest.ts';
import { KUEUE_LABEL, NAMESPACE_QUEUES, QUEUE_LABEL } from '../../../common/model/queues.ts';
import type { KubeApi } from '../../../common/ports/kubeApi.ts';
import { gangOwnerOf } from '../../../common/schema/gangOwner.ts';
import { guestOwnerOf } from '../../../common/schema/guestOwner.ts';
import { evictability, settingOf } from '../../../common/schema/guestTier.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { queuedKindOf, queueOf } from '../../../common/schema/queuedKinds.ts';
import { resumingPatchOf } from '../../../common/schema/workloadKinds.ts';
import { decideMembership } from '../guests/decideMembership.ts';
import { gatherPodGroups, gatherReadings } from '../guests/gatherReadings.ts';
import { asIfAdmitted, namespaceSettingsOf } from '../guests/guestBook.ts';
import { type GuestPod, isGuestPod, membersAmong } from '../guests/rules/members.ts';
import { givesWay } from '../guests/rules/needs.ts';
import { queueLabelOf } from '../guests/rules/queues.ts';
import { enabledGangOwnerOf } from '../guests/rules/readings.ts';
import type { World } from '../runtime/world.ts';
import { hasNode } from '../tasks/agentOfPod.ts';
import { asBorrower, requestsLentCpu } from '../tasks/borrowerShape.ts';
import { hasClaims } from '../tasks/hasClaims.ts';
import { whyJobWouldFail } from '../tasks/jobTracking.ts';
import { taskViewOf } from '../tasks/taskView.ts';
import {
  type ImaginedPart,
  type ImaginedPods,
  imaginePods,
  type WrittenOwner,
} from './imaginePods.ts';
import { claimNamesOf, MAX_EVALUATED_INSTANCES, MAX_EVALUATED_MEMBERS } from './lines.ts';
import type { ImaginedOwner, Subject, WhatIfOptions } from './types.ts';

type GuestPart = ImaginedPart & { readonly pod: GuestPod };

/** Each part is compared with every agent. */
const MAX_PARTS = 32;

/** A workload, and the Pods that its controller would create. */
export interface ImaginedGuests {
  readonly question: ImaginedOwner;
  readonly subject: Subject;
  readonly pods: readonly GuestPod[];
}

/** Returns the Pods that a Deployment, Job or training job lacks, with their terms. Changes nothing. */
export async function imagineOwner(
  options: WhatIfOptions,
  question: ImaginedOwner,
): Promise<ImaginedGuests> {
  const { world } = options;
  const object = withDefaultQueue(world, question.object);
  const { name, namespace = '' } = object.metadata;
  const idle = { name, namespace, tasks: [], claims: [], isDeferred: false, shrinks: false };
  const unanswered = (unjudged: string): ImaginedGuests => ({
    question,
    subject: { ...idle, known: { running: 0, wanted: 0, asked: 0, unjudged } },
    pods: [],
  });
  const imagined = readPods(object);
  if (imagined === undefined) return unanswered(`its spec is not that of a ${object.kind}`);
  if (imagined.parts.length > MAX_PARTS)
    return unanswered(`it has over ${MAX_PARTS} Pod templates`);
  const parts = await gatherTerms(options, imagined);
  const head = parts[0]?.pod;
  if (head === undefined) return unanswered('it has no Pod template of its own');
  const { metadata, spec } = imagined.owner;
  const running = runningPodsOf(world, imagined.owner);
  const { wanted, shrinks, pods } = missingPods(parts, imagined.groups, running);
  const unjudged = omissionsOf(question, parts).join('; ');
  const subject: Subject = {
    ...idle,
    known: {
      running: running.length,
      wanted,
      asked: pods.length,
      ...(unjudged && { unjudged }),
      notes: notesOn(world, object, head),
    },
    tasks: running.map(taskViewOf),
    claims: parts.flatMap(({ pod }) => claimNamesOf(pod.spec)),
    isDeferred: object.kind === 'CronJob' || staysSuspended(world, object),
    shrinks,
    isNeverPreempted:
      whyJobWouldFail({ metadata, spec }) !== undefined ||
      parts.some(({ pod }) => !isEvictableOnceStarted(world, pod)),
    unjudgedIfWaiting: pauseNote(world, head)[0],
  };
  return { question, subject, pods };
}

function isEvictableOnceStarted(world: World, pod: GuestPod): boolean {
  const { tier, hasOwnNode } = pod.guest;
  return evictability(pod, tier, { ...namespaceSettingsOf(world, pod), hasOwnNode }).isEvictable;
}

/** No API server has validated an object whose CRD is missing. */
function readPods(object: WrittenOwner): ImaginedPods | undefined {
  try {
    const imagined = imaginePods(object);
    const counts = [imagined.groups, ...imagined.parts.map(({ count }) => count)];
    return counts.every((count) => Number.isInteger(count) && count >= 0) ? imagined : undefined;
  } catch (error) {
    if (error instanceof TypeError) return undefined;
    throw error;
  }
}

/** Gives each Pod its role, tier and gang, as if the API server had the owner. */
async function gatherTerms(
  { world, kube }: WhatIfOptions,
  { owner, parts }: ImaginedPods,
): Promise<readonly GuestPart[]> {
  const first = parts[0]?.pod;
  if (first === undefined) return [];
  const get = ((ref, key) =>
    ref.kind === owner.kind ? Promise.resolve(owner) : kube.get(ref, key)) as KubeApi['get'];
  const read = await gatherReadings({ world, api: { get } }, first);
  const groupOf = await gatherPodGroups(
    { world, api: kube },
    parts.map(({ pod }) => pod),
  );
  const gangOwner = enabledGangOwnerOf(first, world.gangsOf);
  return parts.flatMap((part) => {
    const member = gangOwner && decideMembership(part.pod, gangOwner, owner, part.name);
    const reading = {
      ...read(part.pod),
      ...groupOf(part.pod),
      of: gangOwner ?? guestOwnerOf(first),
      isRead: true,
      member,
    };
    const pod = asIfAdmitted(world, { ...asCreated(part.pod), guest: { reading } } as Pod);
    return isGuestPod(pod) ? { ...part, pod } : [];
  });
}

const asCreated = (pod: Pod): Pod =>
  settingOf(pod, GUEST_SETTING.tier) === 'revocable' || requestsLentCpu(pod.spec)
    ? { ...pod, spec: asBorrower(pod.spec) }
    : pod;

function runningPodsOf({ pods }: World, { kind, metadata }: WrittenOwner): readonly GuestPod[] {
  const { staying } = membersAmong(pods.byIndex('dependsOn', `Namespace/${metadata.namespace}`));
  return staying.filter((pod) =>
    [pod.guest.owner, gangOwnerOf(pod), { kind: 'Pod', name: pod.metadata.name }].some(
      (owner) => owner?.kind === kind && owner.name === metadata.name,
    ),
  );
}

/** Returns the number of Pods that do not run yet, and the first of them. */
function missingPods(parts: readonly GuestPart[], groups: number, running: readonly GuestPod[]) {
  const size = parts.reduce((sum, { count }) => sum + count, 0);
  const wanted = Math.max(0, size * groups - running.length);
  const most = parts.some(({ pod }) => pod.guest.gang)
    ? MAX_EVALUATED_MEMBERS
    : MAX_EVALUATED_INSTANCES;
  const pods: GuestPod[] = [];
  // The running Pods are taken to be the first ones: leaders and heads come before workers.
  let skipped = running.length % size;
  for (let group = 0; pods.length < Math.min(wanted, MAX_EVALUATED_INSTANCES); group += 1) {
    const hasStarted = skipped > 0;
    for (const { pod, count } of parts) {
      const { set, gang } = pod.guest;
      const guest = {
        ...pod.guest,
        set: gang && groups > 1 ? `${set}-${group}` : set,
        gang: hasStarted ? undefined : gang,
      };
      for (let index = skipped; index < count && pods.length < most; index += 1) {
        const name = pod.metadata.name.replace(/0$/, String(running.length + pods.length));
        pods.push({ ...pod, guest, metadata: { ...pod.metadata, name, uid: name } });
      }
      skipped = Math.max(0, skipped - count);
    }
  }
  return { wanted, shrinks: size * groups < running.length, pods };
}

const pauseNote = ({ pods }: World, head: GuestPod): string[] =>
  !head.guest.gang && !givesWay(head) && pods.list().some((pod) => givesWay(pod) && hasNode(pod))
    ? [
        'the capacity of pause Pods and of counted Pods of negative priority, which it takes before it waits or stops any task',
      ]
    : [];

function omissionsOf(
  { object, mayReadClaims }: ImaginedOwner,
  parts: readonly GuestPart[],
): string[] {
  const { volumeClaimTemplates = [], replicatedJobs = [] } = object.spec;
  return [
    volumeClaimTemplates.length > 0 &&
      'which nodes can mount the claims of spec.volumeClaimTemplates',
    !mayReadClaims &&
      parts.some(({ pod }) => hasClaims(pod)) &&
      'which nodes can mount its volume claims, because you may not get persistentvolumeclaims',
    replicatedJobs.length > parts.length && 'the jobs that start after others have completed',
  ].filter((text) => text !== false);
}

/** Admission names the default queue in a new job that is suspended or has a limit on run time. */
function withDefaultQueue({ namespaces }: World, object: WrittenOwner): WrittenOwner {
  const { metadata, spec } = object;
  const { namespace: name = '', labels = {} } = metadata;
  const queue = queuedKindOf(object) && queueOf(metadata, namespaces.get({ name })?.metadata);
  const reliesOnIt = KUEUE_LABEL.maxRunSeconds in labels || resumingPatchOf(spec) !== undefined;
  return queue === undefined || !reliesOnIt
    ? object
    : { ...object, metadata: { ...metadata, labels: { ...labels, [QUEUE_LABEL]: queue } } };
}

/** Admission resumes a workload with a queue label, if its namespace has queues. */
function staysSuspended({ namespaces }: World, object: WrittenOwner): boolean {
  const { namespace: name = '' } = object.metadata;
  const isResumed =
    object.kind !== 'CronJob' &&
    queueLabelOf(object) !== undefined &&
    namespaces.get({ name })?.metadata.annotations?.[NAMESPACE_QUEUES] !== undefined;
  return !isResumed && resumingPatchOf(object.spec) !== undefined;
}

/** Returns the terms of the Pods, and what the answer assumes. */
function notesOn(world: World, object: WrittenOwner, head: GuestPod): string[] {
  const { namespace: name = '' } = object.metadata;
  const { role, tier, gang, fault } = head.guest;
  const queues = world.namespaces.get({ name })?.metadata.annotations?.[NAMESPACE_QUEUES];
  const hasQueue = queueLabelOf(object) !== undefined;
  const gangKind = enabledGangOwnerOf(head, world.gangsOf) ? undefined : gangOwnerOf(head)?.kind;
  return [
    !fault && `role ${role}, tier ${tier}${gang ? `, in a gang of ${gang.size}` : ''}`,
    !gang &&
      gangKind !== undefined &&
      `its Pods start one by one, because the chart value guests.gangsOf lacks ${gangKind}`,
    hasQueue &&
      queues === undefined &&
      `its queue label has no effect, because namespace ${name} lacks the annotation ${NAMESPACE_QUEUES}`,
    staysSuspended(world, object) && 'it is suspended, so this applies only once it is resumed',
    !namespaceSettingsOf(world, head).admits &&
      `this applies only once namespace ${name} is admitted; until then, kube-scheduler starts its Pods without shares, quotas or gangs`,
  ].filter((text) => text !== false);
}
