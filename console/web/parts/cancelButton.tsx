import { mayDiscard } from '../route/typedWork.ts';

/** Closes a form, after a question if the user has typed into it. */
export const CancelButton = (props: { readonly close: () => void; readonly title?: string }) => (
  <button type="button" class="button" onClick={() => mayDiscard() && props.close()}>
    {props.title ?? 'Cancel'}
  </button>
);
