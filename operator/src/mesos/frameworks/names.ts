import { hash } from 'node:crypto';
import type { FrameworkId, TaskId } from '../../../../common/model/ids.ts';

/**
 * Derives Kubernetes object names from Mesos ids. Unlike names, ids may contain upper case, `_`,
 * `.` and spaces, and may be 255 characters long. Ids are never derived from names; they are stored
 * in annotations.
 */

const ALPHABET = 'abcdefghijklmnopqrstuvwxyz234567';
const HASH_LENGTH = 12;
const DNS_LABEL = /^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?$/;

/**
 * 60 bits of SHA-256 in lower-case base 32, so that ids with colliding names cannot be constructed.
 */
function hashOf(text: string): string {
  const hex = hash('sha256', text, 'hex');
  let letters = '';
  for (let index = 0; index < 2 * HASH_LENGTH; index += 2)
    letters += ALPHABET[Number.parseInt(hex.slice(index, index + 2), 16) % ALPHABET.length] ?? 'a';
  return letters;
}

function slugOf(text: string, maxLength: number): string {
  const slug = text
    .toLowerCase()
    .replaceAll(/[^a-z0-9]+/g, '-')
    .replace(/^-+/, '')
    .slice(0, maxLength)
    .replace(/-+$/, '');
  return slug === '' ? 'x' : slug;
}

/**
 * Returns the name of a task's Pod, which is a DNS label. It consists of the readable start of the
 * task id and a hash of the framework id and task id.
 */
export function taskPodName(framework: FrameworkId, task: TaskId): string {
  return `${slugOf(task, 50)}-${hashOf(`${framework}\u0000${task}`)}`;
}

/**
 * Name of a group's Pod. It depends on all task ids, since the id of an ended task may be reused
 * while the group runs.
 */
export function groupPodName(framework: FrameworkId, tasks: readonly TaskId[]): string {
  return `${slugOf(tasks[0] ?? '', 50)}-${hashOf([framework, ...tasks].join('\u0000'))}`;
}

/**
 * Returns the name of a Framework object, which is also the value of the framework label on its
 * Pods. If the id is a DNS label, the name is the id itself.
 */
export function frameworkObjectName(framework: FrameworkId): string {
  if (DNS_LABEL.test(framework)) return framework;
  return `${slugOf(framework, 50)}-${hashOf(framework)}`;
}

/**
 * The uuid of a status update, derived from the Pod and the step, so that acknowledgements stay
 * valid after a restart of the operator.
 */
export function updateUuid(podUid: string, step: string): string {
  const hex = hash('sha256', `${podUid}\u0000${step}`, 'hex');
  // Sets UUID version 8 and the RFC 9562 variant, in the first digits of the third and fourth
  // groups.
  const variant = (8 + (Number.parseInt(hex.charAt(16), 16) & 3)).toString(16);
  return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-8${hex.slice(13, 16)}-${variant}${hex.slice(17, 20)}-${hex.slice(20, 32)}`;
}
