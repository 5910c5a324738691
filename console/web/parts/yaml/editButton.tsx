import type { ComponentType } from 'preact';
import { useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { CHANGED_SINCE, showDone } from '../../actions/perform.ts';
import { useRefusal } from '../../actions/rights.ts';
import { managerText } from '../../actions/withManagerWarning.ts';
import { writeObject } from '../../actions/writeObject.ts';
import { rightTo } from '../../actions/writes.ts';
import { session } from '../../data/api.ts';
import type { Kind } from '../../data/kinds.ts';
import { PanelButton } from '../panelButton.tsx';
import { Fault, Loading } from '../states.tsx';
import { withCause, withoutCause } from './cause.ts';
import { Diff } from './diff.tsx';
import { aroundChanges, type DiffLine, lineDiff } from './lineDiff.ts';
import { YamlField } from './yamlField.tsx';
import { useYaml } from './yamlView.tsx';

interface EditProps {
  readonly object: KubeObject;
  readonly kind: Kind;
  /** Returns the effects to warn about, given the object as it would be stored. */
  readonly notesOf?: ((edited: KubeObject) => readonly string[]) | undefined;
  /** Shows what the scheduler would do with an edited job. */
  readonly WhatIf?: ComponentType<{ readonly job: KubeObject }> | undefined;
}

interface DryRunResult {
  readonly text: string;
  readonly edited: KubeObject;
  readonly lines: readonly (DiffLine | undefined)[];
  readonly notes: readonly string[];
}

const DryRunView = ({ lines, notes }: DryRunResult) => (
  <>
    <Diff lines={lines} />
    {notes.map((note) => (
      <p key={note} class="warning">
        {note}.
      </p>
    ))}
  </>
);

/**
 * Edits an object as YAML: the API server validates it, the changes are shown, then it is written.
 */
function Editor({
  object: newest,
  kind,
  notesOf,
  WhatIf,
  close,
}: EditProps & { readonly close: () => void }) {
  const yaml = useYaml();
  // Pin the version being edited, because the page keeps receiving updates.
  const [object] = useState(newest);
  const [typed, setTyped] = useState<string>();
  const [checked, setChecked] = useState<DryRunResult>();
  const [message, setMessage] = useState('');
  const [fault, setFault] = useState('');
  if (yaml === undefined) return <Loading />;
  const former = withoutCause(yaml.editable(object));
  const before = yaml.toYaml(former);
  const text = typed ?? before;
  const send = (isTrial: boolean): Promise<KubeObject> =>
    writeObject({ object, kind }, withCause(yaml.fromYaml(text), message), isTrial);
  const managerWarning = managerText(object);
  const run = async (step: () => Promise<void>): Promise<void> => {
    setFault('');
    await step().catch((error: unknown) => setFault(errorMessage(error)));
  };
  const check = () =>
    run(async () => {
      const edited = await send(true);
      const after = yaml.toYaml(yaml.editable(edited));
      const lines = aroundChanges(lineDiff(before.split('\n'), after.split('\n')));
      setChecked({ text, edited, lines, notes: notesOf?.(edited) ?? [] });
    });
  const write = () =>
    run(async () => {
      const written = await send(false);
      showDone(`${object.metadata.name} is changed`, () =>
        writeObject({ object: written, kind, ifChanged: CHANGED_SINCE }, former, false),
      );
      close();
    });
  const isChecked = checked?.text === text;
  return (
    <>
      <YamlField label={`YAML of ${object.metadata.name}`} text={text} change={setTyped} />
      <label>
        Reason of the change
        <input
          class="field"
          autocomplete="off"
          value={message}
          onInput={({ currentTarget }) => setMessage(currentTarget.value)}
        />
      </label>
      {managerWarning === undefined ? null : <p class="warning">{managerWarning}.</p>}
      <Fault text={fault} />
      {isChecked ? <DryRunView {...checked} /> : null}
      <div class="actions in-view">
        {isChecked && WhatIf ? <WhatIf job={checked.edited} /> : null}
        {isChecked && checked.lines.length > 0 ? (
          <button type="button" class="button main" onClick={() => void write()}>
            Apply
          </button>
        ) : (
          <button
            type="button"
            class="button main"
            disabled={text === before}
            onClick={() => void check()}
          >
            Show changes
          </button>
        )}
        <button type="button" class="button" onClick={close}>
          Cancel
        </button>
      </div>
    </>
  );
}

export function EditButton({
  object,
  kind,
  title = 'Edit',
  ...rest
}: EditProps & { readonly title?: string }) {
  const { namespace, name } = object.metadata;
  const refusal = useRefusal(rightTo('update', { kind, namespace, name }));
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
