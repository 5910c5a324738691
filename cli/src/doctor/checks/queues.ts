// These checks find work that runs outside the queues of Kueue, stays suspended, or has a setting
// of Kueue that Mezzo ignores.

import { type QueuedKind, suspendPatch } from '../../../../common/schema/queuedKinds.ts';
import { describeAmounts } from '../../defaultRole.ts';
import { type Check, check, countPods, shellWord } from '../check.ts';
import { titleOf } from '../podFact.ts';

export function resumeCommand(ref: QueuedKind, namespace: string, names: readonly string[]) {
  const patch = JSON.stringify(suspendPatch(ref, false));
  const words = ['-n', namespace, 'patch', ref.kind.toLowerCase(), ...names, '-p', patch];
  return `kubectl ${words.map(shellWord).join(' ')} --type=merge`;
}

export const QUEUE_CHECKS: readonly Check[] = [
  check({
    name: 'OutsideQueues',
    severity: 'warning',
    problem:
      'In namespaces with queues, workloads run in the role `*`, outside the limits of the queues.',
    remedy:
      'If the workload has a queue label, add its kind to `guests.gangsOf` or put the label in its Pod templates, and restart it. To limit workloads without a queue, set `mezzo.dev/role` of the namespace.',
    needs: ['outsideQueues'],
    find: ({ outsideQueues }) =>
      outsideQueues.map(({ namespace, kind, job: name, tasks, allocated }) => ({
        where: titleOf(namespace, { kind, name }),
        detail: [countPods({ length: tasks }), ...describeAmounts(allocated)].join(', '),
      })),
  }),
  check({
    name: 'SuspendedInQueue',
    severity: 'warning',
    problem:
      'Objects with a queue label, or in the default queue, are suspended, and will not start. Mezzo resumes only Jobs and the kinds in `guests.gangsOf`, and only as they are created.',
    remedy: 'Once Kueue is stopped, resume those that should run.',
    needs: ['suspended'],
    find: ({ suspended }) =>
      suspended.map(({ ref, namespace, name }) => ({
        where: titleOf(namespace, { kind: ref.kind, name }),
        command: resumeCommand(ref, namespace, [name]),
      })),
  }),
  check({
    name: 'KueueSettingIgnored',
    severity: 'warning',
    problem:
      'Workloads have labels of Kueue, or rely on defaults of it, that Mezzo does not honour.',
    remedy: 'Follow the advice for each workload. `docs/reference/kueue.md` has all rules.',
    needs: ['ignoredSettings'],
    find: ({ ignoredSettings }) =>
      ignoredSettings.map(({ title, message }) => ({ where: title, detail: message })),
  }),
];
