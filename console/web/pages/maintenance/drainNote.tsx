import type { MaintenanceWindowObject } from '../../../../common/schema/mezzoKinds.ts';
import { messageText } from '../../parts/text/messageText.tsx';

/** What the operator says of an open window, whatever its reason is. */
export function DrainNote({ window }: { readonly window: MaintenanceWindowObject }) {
  const ready = window.status?.conditions?.find(({ type }) => type === 'Ready');
  return ready && window.status?.phase === 'Active' ? (
    <p class="note">{messageText(ready.message)}</p>
  ) : null;
}
