import { parseJobKey } from '../../../../common/model/keys.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { ActionButton } from '../../actions/actionButton.tsx';
import { replaceAction } from '../../actions/taskActions.ts';
import { useObject } from '../../data/kube.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { missingWithout } from './missing.ts';

export function ReplaceButton(props: {
  readonly row: TaskRow;
  /** UID of the task's Pod. */
  readonly uid: string | undefined;
}) {
  const { row, uid } = props;
  const { kind, namespace, name } = parseJobKey(row.job ?? '');
  const place = { kind: 'ServiceJob', namespace, name } as const;
  const { data } = useObject<ServiceJobObject>(kind === place.kind ? place : undefined, {
    everyMs: 15_000,
  });
  const warnings = data === undefined ? [] : missingWithout(data);
  return <ActionButton action={replaceAction(row, uid, warnings)} />;
}
