import { useRefusal } from '../../actions/rights.ts';
import { writeCode } from '../../actions/writeCode.ts';
import { rightTo } from '../../actions/writes.ts';
import { session } from '../../data/api.ts';
import { lazy } from '../lazy.tsx';
import { PanelButton } from '../panelButton.tsx';
import type { EditProps } from './editor.tsx';

const Editor = lazy(async () => (await writeCode.load()).Editor);

export function EditButton({
  object,
  kind,
  title = 'Edit',
  ...rest
}: EditProps & { readonly title?: string }) {
  const { namespace, name } = object.metadata;
  const refusal = useRefusal(rightTo('patch', { kind, namespace, name }));
  if (session.value?.actions === false) return null;
  return (
    <PanelButton
      title={title}
      label={`Edit ${name}`}
      size="wide"
      refusal={refusal}
      button={{ 'data-key': 'edit' }}
    >
      {(close) => <Editor object={object} kind={kind} {...rest} close={close} />}
    </PanelButton>
  );
}
