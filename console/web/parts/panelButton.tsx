import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { showToast } from '../actions/showToast.ts';
import { forgetTyped, mayDiscard } from '../route/typedWork.ts';
import { Panel, type PanelSize } from './panel.tsx';

/** A button that opens a panel. If `refusal` is set, that message is shown instead. */
export function PanelButton(props: {
  readonly title: ComponentChildren;
  /** Name of the panel. */
  readonly label: string;
  readonly size?: PanelSize;
  readonly refusal?: string | undefined;
  /** Further attributes of the button. */
  readonly button?: {
    readonly class?: string;
    readonly 'data-key'?: string;
    readonly 'aria-label'?: string;
  };
  readonly children: (close: () => void) => ComponentChildren;
}) {
  const [isOpen, setOpen] = useState(false);
  const { refusal } = props;
  const close = (): void => {
    forgetTyped();
    setOpen(false);
  };
  return (
    <div class="panel-place">
      <button
        type="button"
        class="button"
        aria-disabled={refusal !== undefined}
        aria-expanded={isOpen}
        title={refusal}
        onClick={() =>
          refusal === undefined ? (!isOpen || mayDiscard()) && setOpen(!isOpen) : showToast(refusal)
        }
        {...props.button}
      >
        {props.title}
      </button>
      {isOpen ? (
        <Panel label={props.label} size={props.size} close={close}>
          {props.children(close)}
        </Panel>
      ) : null}
    </div>
  );
}
