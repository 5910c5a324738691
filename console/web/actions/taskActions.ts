import { parseKey } from '../../../common/model/keys.ts';
import { isOwnerKey } from '../../../common/model/ownerKey.ts';
import { podPath } from '../data/kinds.ts';
import type { TaskRow } from '../data/taskList.ts';
import type { Action } from './plan.ts';

const OF_TASK = {
  title: 'Replace',
  after: 'stops; its job starts a replacement',
  done: 'is being replaced',
  final: 'a stopped task cannot be restored; a new task replaces it',
};

const OF_GUEST: typeof OF_TASK = {
  title: 'Delete Pod',
  after: 'is deleted; only its controller, if it has one, can replace it',
  done: 'is being deleted',
  final: 'a deleted Pod cannot be restored',
};

/** Deletes the Pod by its uid, so that a successor of the same name is never deleted. */
export function replaceAction(
  task: TaskRow,
  uid: string | undefined,
  warnings: readonly string[] = [],
): Action {
  const { namespace, name } = parseKey(task.task);
  const words = isOwnerKey(task.job) ? OF_GUEST : OF_TASK;
  const path = podPath(task.task);
  return {
    name: 'replace',
    title: words.title,
    right: { verb: 'delete', group: '', resource: 'pods', namespace, name },
    decide: () => {
      if (uid === undefined) return 'its Pod was deleted, or you may not read it';
      return {
        changes: [{ what: name, before: 'runs', after: words.after }],
        warnings,
        write: { method: 'DELETE', path, body: { preconditions: { uid } } },
        object: path,
        kubectl: `kubectl -n ${namespace} delete pod ${name}`,
        done: `${name} ${words.done}`,
        undo: {
          kind: 'none',
          why: words.final,
        },
      };
    },
  };
}
