import { session } from '../data/api.ts';
import { PanelButton } from '../parts/panelButton.tsx';
import { ActionForm } from './actionForm.tsx';
import type { Action } from './plan.ts';
import { useRefusal } from './rights.ts';

/**
 * Button for an action. If the user lacks the required permission, the button names that
 * permission.
 */
export function ActionButton({ action }: { readonly action: Action }) {
  const refusal = useRefusal(action.right);
  if (session.value?.actions === false) return null;
  return (
    <PanelButton
      title={action.title}
      label={action.title}
      refusal={refusal}
      button={action.isRisky ? { class: 'button risky' } : {}}
    >
      {(close) => <ActionForm action={action} close={close} />}
    </PanelButton>
  );
}

export const ActionButtons = ({ of }: { readonly of: readonly Action[] }) => (
  <>
    {of.map((action) => (
      <ActionButton key={action.name} action={action} />
    ))}
  </>
);

/** Menu of actions that are rare or cannot be undone. */
export const MoreActions = ({ of }: { readonly of: readonly Action[] }) =>
  of.length === 0 || session.value?.actions === false ? null : (
    <PanelButton
      title="…"
      label="More actions"
      size="menu"
      button={{ 'data-key': 'actions', 'aria-label': 'More actions' }}
    >
      {() => <ActionButtons of={of} />}
    </PanelButton>
  );
