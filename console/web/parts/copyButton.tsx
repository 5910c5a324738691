import { showToast } from '../actions/showToast.ts';

/**
 * Copies text to the clipboard. Browsers allow this only for pages served over HTTPS or from
 * localhost.
 */
async function copy(text: string): Promise<void> {
  try {
    await navigator.clipboard.writeText(text);
    showToast('Copied');
  } catch {
    showToast('This browser does not let the page copy; select the text instead');
  }
}

/** Button that copies text to the clipboard and shows a confirmation. */
export const CopyButton = (props: {
  readonly text: string;
  readonly title?: string;
  readonly plain?: boolean;
}) => (
  <button
    type="button"
    class={props.plain ? 'button plain' : 'button'}
    title={props.text.length > 200 ? undefined : props.text}
    onClick={() => void copy(props.text)}
  >
    {props.title ?? 'Copy'}
  </button>
);
