import { parseKey } from '../../../common/model/keys.ts';
import { isOwnerKey } from '../../../common/model/ownerKey.ts';
import { taskShown } from '../../words/states.ts';
import { podPath } from '../data/kinds.ts';
import type { TaskRow } from '../data/taskList.ts';
import type { Action } from './plan.ts';

const OF_TASK = {
  title: 'Replace',
  after: 'stops; a new task starts from the beginning, once it has capacity',
  done: 'is being replaced',
  final: 'the task and its log cannot be restored',
};

const OF_GUEST: typeof OF_TASK = {
  title: 'Delete Pod',
  after: 'is deleted; only its controller, if it has one, can replace it',
  done: 'is being deleted',
  final: 'a deleted Pod cannot be restored',
};

const OF_FRAMEWORK = {
  ...OF_GUEST,
  after: 'is deleted; its framework decides whether a task replaces it',
};

/**
 * Deletes the Pod by its uid, so that a successor of the same name is never deleted. A task that
 * has ended or is stopping has no such action: its deletion would start nothing, and lose its log.
 */
export function replaceAction(
  task: TaskRow,
  uid: string | undefined,
  warnings: readonly string[] = [],
): Action | undefined {
  const { mark, label } = taskShown(task.state);
  if (task.ended !== undefined || mark === 'stopping') return undefined;
  const { namespace, name } = parseKey(task.task);
  const words = task.job === undefined ? OF_FRAMEWORK : isOwnerKey(task.job) ? OF_GUEST : OF_TASK;
  const path = podPath(task.task);
  return {
    name: 'replace',
    title: words.title,
    right: { verb: 'delete', group: '', resource: 'pods', namespace, name },
    decide: () => {
      if (uid === undefined) return 'its Pod was deleted, or you may not read it';
      return {
        changes: [{ what: name, before: label, after: words.after }],
        warnings,
        write: { method: 'DELETE', path, body: { preconditions: { uid } } },
        object: path,
        kubectl: `kubectl -n ${namespace} delete pod ${name}`,
        done: `${name} ${words.done}`,
        noUndo: words.final,
      };
    },
  };
}
