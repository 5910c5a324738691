import { CancelButton } from '../parts/cancelButton.tsx';
import { forgetTyped, rescued } from '../route/typedWork.ts';
import { closeToast, toasts } from './showToast.ts';

/** Messages about completed actions, each with an Undo button if the action can be undone. */
export const Toasts = () => (
  <div class="toasts" role="status">
    {rescued.value && (
      <div class="toast">
        <label class="grow">
          The form is gone. You typed:
          <textarea class="field mono" rows={4} readOnly value={rescued.value} />
        </label>
        <CancelButton title="Discard" close={forgetTyped} />
      </div>
    )}
    {toasts.value.map(({ id, text, undo }) => (
      <div key={id} class="toast">
        <span class="grow">{text}</span>
        {undo === undefined ? null : (
          <button
            type="button"
            class="button"
            onClick={() => {
              closeToast(id);
              void undo();
            }}
          >
            Undo
          </button>
        )}
        <button
          type="button"
          class="button plain"
          aria-label="Close"
          onClick={() => closeToast(id)}
        >
          ✕
        </button>
      </div>
    ))}
  </div>
);
