import { parseKey } from '../../../../../common/model/keys.ts';
import { useRefusal } from '../../../actions/rights.ts';
import { showToast } from '../../../actions/showToast.ts';
import { session } from '../../../data/api.ts';
import { inQuery, setQuery } from '../../../route/navigation.ts';

/** Whether the command form is open. This state is stored in the URL. */
export const isRunOpen = (): boolean => inQuery('run') === 'yes';

/**
 * Button that opens the command form. If the user lacks the required permission, the button names
 * that permission.
 */
export function RunButton({ task }: { readonly task: string }) {
  const { namespace, name } = parseKey(task);
  const right = { group: '', resource: 'pods', subresource: 'exec', namespace, name } as const;
  const refusal = useRefusal({ verb: 'create', ...right });
  if (session.value?.actions === false) return null;
  return (
    <button
      type="button"
      class="button"
      aria-disabled={refusal !== undefined}
      aria-expanded={isRunOpen()}
      title={refusal}
      onClick={() =>
        refusal === undefined ? setQuery({ run: isRunOpen() ? '' : 'yes' }) : showToast(refusal)
      }
    >
      Run a command
    </button>
  );
}
