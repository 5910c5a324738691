import { parseKey } from '../../../common/model/keys.ts';
import { podPath } from '../data/kinds.ts';
import type { TaskRow } from '../data/taskList.ts';
import type { Action } from './plan.ts';

/** Deletes the Pod by its uid, so that a successor of the same name is never deleted. */
export function replaceAction(
  task: TaskRow,
  uid: string | undefined,
  warnings: readonly string[] = [],
): Action {
  const { namespace, name } = parseKey(task.task);
  const path = podPath(task.task);
  return {
    name: 'replace',
    title: 'Replace',
    right: { verb: 'delete', group: '', resource: 'pods', namespace, name },
    decide: () => {
      if (uid === undefined) return 'its Pod was deleted, or you may not read it';
      return {
        changes: [{ what: name, before: 'runs', after: 'stops; its job starts a replacement' }],
        warnings,
        write: { method: 'DELETE', path, body: { preconditions: { uid } } },
        object: path,
        kubectl: `kubectl -n ${namespace} delete pod ${name}`,
        done: `${name} is being replaced`,
        undo: {
          kind: 'none',
          why: 'a stopped task cannot be restored; its successor replaces it',
        },
      };
    },
  };
}
