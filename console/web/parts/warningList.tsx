import { Block } from './layout.tsx';
import { Mark } from './mark.tsx';
import { messageText } from './text/messageText.tsx';

/** Shows the messages of conditions. Hidden if there are none. */
export function WarningList({
  warnings,
}: {
  readonly warnings: readonly { readonly message: string }[];
}) {
  return warnings.length === 0 ? null : (
    <Block title="Warnings">
      <ul class="notes">
        {warnings.map(({ message }) => (
          <li key={message}>
            <Mark name="pending" />
            <span>{messageText(message)}</span>
          </li>
        ))}
      </ul>
    </Block>
  );
}
