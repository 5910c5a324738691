import { TASK_CONTAINER } from '../../tasks/containerFacts.ts';
import { type Crash, lastCrashOf } from '../../tasks/crashes.ts';
import { isOfPodTemplate } from '../../tasks/jobOfPod.ts';
import { runnerOutcomeOf } from '../../tasks/program.ts';
import { isOfTemplate } from '../../tasks/rules/podFailure.ts';
import { CREATING, ENDING } from '../../tasks/rules/podState.ts';
import { diedUnhealthy, endedLikeUnhealthy } from '../../tasks/taskHealth.ts';
import type { TaskView } from '../../tasks/taskView.ts';
import { otherFinalizersOf } from '../../tasks/terminating.ts';

/** The field paths that remedy messages refer to, for one kind of template. */
interface Fields {
  readonly image: string;
  readonly command: string;
  readonly pullPolicy: string;
  readonly inputs: string;
  readonly volumes: string;
  readonly disk: string;
  readonly memory: string;
  readonly health: string;
}

const TEMPLATE_FIELDS: Fields = {
  image: 'spec.template.image',
  command: 'spec.template.command',
  pullPolicy: 'spec.template.imagePullPolicy',
  inputs: 'env, envFrom or volumes of spec.template',
  volumes: 'spec.template.volumes',
  disk: 'spec.template.resources.disk',
  memory: 'spec.template.resources.mem',
  health: 'spec.template.health',
};

const ofContainer = (field: string): string => `${field} of the container in spec.podTemplate`;
const POD_TEMPLATE_FIELDS: Fields = {
  image: ofContainer('image'),
  command: ofContainer('command'),
  pullPolicy: ofContainer('imagePullPolicy'),
  inputs: 'env, envFrom or volumes in spec.podTemplate',
  volumes: 'spec.podTemplate.spec.volumes',
  disk: ofContainer('limits.ephemeral-storage'),
  memory: ofContainer('limits.memory'),
  health: ofContainer('livenessProbe'),
};

/**
 * Remedies for a task's problem, keyed by the reason of its state. Other reasons need no remedy
 * beyond their message.
 */
const remediesOf = (fields: Fields): { readonly [reason: string]: string } => {
  const image = `check ${fields.image} and whether the nodes can pull it`;
  const program = `check ${fields.command} and whether the image has the program`;
  return {
    ImagePullBackOff: image,
    ErrImagePull: image,
    ErrImageNeverPull: `load the image onto the nodes or change ${fields.pullPolicy}`,
    InvalidImageName: `correct ${fields.image}`,
    CreateContainerConfigError: `create the missing object (the task then starts automatically), or correct ${fields.inputs}`,
    CreateContainerError: program,
    RunContainerError: program,
    StartError: program,
    ContainerCannotRun: program,
    DiskLimitExceeded: `reduce disk usage (logs count too), or raise the limit: ${fields.disk}, or sizeLimit of an emptyDir`,
    OOMKilled: `it needs more than ${fields.memory}`,
  };
};

const REMEDIES = remediesOf(TEMPLATE_FIELDS);
const POD_REMEDIES = remediesOf(POD_TEMPLATE_FIELDS);
/** Remedy for refusals that every agent of the same kind would repeat. */
const REFUSED = 'correct the template: the task is not retried after three refusals';

/** Describes a task's problem and its remedy. */
export function describeTrouble(task: TaskView): string {
  const crash = lastCrashOf(task.pod);
  const { reason, message } = crash ?? task.state;
  const remedies = isOfPodTemplate(task.pod) ? POD_REMEDIES : REMEDIES;
  const remedy = isOfTemplate(reason) ? REFUSED : remedies[reason];
  const what = crash === undefined ? undefined : describeCrash(crash);
  return `${placeOf(task)}: ${what ?? healthTrouble(task) ?? `${reason}: ${message}`}${remedy === undefined ? '' : `; ${remedy}`}`;
}

const placeOf = (task: TaskView): string => `instance ${task.instance} on ${task.agent}`;

/** The crashes of a container that is restarted in place. */
function describeCrash({ message, count, isUnhealthy, reason }: Crash): string {
  const times = count === 1 ? '' : `, ${count} times so far`;
  const why = isUnhealthy && reason !== 'OOMKilled';
  const probe = `, possibly killed after a failed health check; check ${POD_TEMPLATE_FIELDS.health}`;
  return `${message}${times}${why ? probe : ''}`;
}

/**
 * Describes a failed health check. The kubelet kills a task that fails its health check, and the
 * Pod then shows only an exit code.
 */
function healthTrouble({ pod, terminal, state: { message } }: TaskView): string | undefined {
  // A health check also fails during the final processes of a task that has failed by itself.
  if (!terminal || runnerOutcomeOf(pod)?.result === 'Failed') return undefined;
  if (diedUnhealthy(pod, TASK_CONTAINER))
    return `its health check failed and it was killed (${message}); check ${TEMPLATE_FIELDS.health} and how the program responds to it`;
  return endedLikeUnhealthy(pod, TASK_CONTAINER)
    ? `${message}, possibly killed after a failed health check; check ${TEMPLATE_FIELDS.health}`
    : undefined;
}

/**
 * Describes how many instances have a Pod but are not running, and the state of the oldest. Empty
 * if all are running.
 */
export function describeUnready(live: readonly TaskView[], separator = ','): string {
  const unready = live.filter(({ state }) => state.state !== 'RUNNING');
  const [first] = unready
    .filter(({ state }) => state.reason !== ENDING)
    .toSorted((left, right) => left.createdAtMs - right.createdAtMs);
  if (first === undefined)
    return unready.length === 0 ? '' : `${separator} ${unready.length} ending`;
  const { reason, message } = first.state;
  return `${separator} ${unready.length} not ready; ${placeOf(first)}: ${reason}: ${message}${needsOf(first)}${finalizersOf(first)}`;
}

/** Names the other finalizers of a Pod that is being deleted. */
function finalizersOf({ pod, deleting }: TaskView): string {
  const names = deleting ? otherFinalizersOf(pod) : [];
  return names.length === 0
    ? ''
    : `; Pod ${pod.metadata.name} has the finalizer ${names.join(', ')}, and its node has not reported its end yet`;
}

/**
 * Lists the volumes that a Pod may be waiting for. The kubelet names the missing volume only in the
 * Pod's events.
 */
function needsOf({ pod, state: { state, reason } }: TaskView): string {
  if (state !== 'ASSIGNED' || !CREATING.has(reason)) return '';
  const fields = isOfPodTemplate(pod) ? POD_TEMPLATE_FIELDS : TEMPLATE_FIELDS;
  const needed = (pod.spec.volumes ?? []).flatMap(
    ({ secret, configMap, persistentVolumeClaim }) => [
      ...(secret === undefined || secret.optional === true ? [] : [`secret ${secret.secretName}`]),
      ...(configMap === undefined || configMap.optional === true
        ? []
        : [`config map ${configMap.name}`]),
      ...(persistentVolumeClaim === undefined ? [] : [`claim ${persistentVolumeClaim.claimName}`]),
    ],
  );
  return needed.length === 0
    ? ''
    : `; it must be able to mount ${needed.join(', ')} (${fields.volumes})`;
}
