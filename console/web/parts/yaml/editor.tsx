import type { ComponentType } from 'preact';
import { useState } from 'preact/hooks';
import { equalJson } from '../../../../common/model/hash.ts';
import { templateOf, type UpdatedJob } from '../../../../common/model/update/situation.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { FieldView, REASON } from '../../actions/actionForm.tsx';
import { mergeChange } from '../../actions/mergeChange.ts';
import { showDone } from '../../actions/perform.ts';
import { managerText } from '../../actions/withManagerWarning.ts';
import { writeChange } from '../../actions/writeChange.ts';
import { WriteFault } from '../../actions/writeFault.tsx';
import { type Kind, kubePath } from '../../data/kinds.ts';
import { CancelButton } from '../cancelButton.tsx';
import { Loading } from '../states.tsx';
import { withCause, withoutCause } from './cause.ts';
import { Diff } from './diff.tsx';
import { aroundChanges, type DiffLine, lineDiff } from './lineDiff.ts';
import { RevisionDiff } from './templateDiff.tsx';
import { YamlField } from './yamlField.tsx';
import { useYaml } from './yamlView.tsx';

export interface EditProps {
  readonly object: KubeObject;
  readonly kind: Kind;
  /** Returns the effects to warn about, given the object as it would be stored. */
  readonly notesOf?: ((edited: KubeObject) => readonly string[]) | undefined;
  /** Returns the revision that the job was rolled back to, if the edit ends that rollback. */
  readonly leaves?: (edited: KubeObject) => number | undefined;
  /** Shows what the scheduler would do with an edited job. */
  readonly WhatIf?: ComponentType<{ readonly job: KubeObject }> | undefined;
}

interface DryRunResult {
  readonly text: string;
  readonly edited: KubeObject;
  readonly fields: readonly string[];
  readonly lines: readonly (DiffLine | undefined)[];
  readonly notes: readonly string[];
}

const DryRunView = ({ fields, lines, notes }: DryRunResult) => (
  <>
    <p class="strong">
      Changes: {fields.join(', ') || 'nothing; the stored object would stay as it is'}
    </p>
    <Diff lines={lines} />
    {notes.map((note) => (
      <p key={note} class="warning">
        {note}.
      </p>
    ))}
  </>
);

type Yaml = NonNullable<ReturnType<typeof useYaml>>;

/** Parses the user's text. Refuses the fields that the list of changes would leave out. */
function typedIn(yaml: Yaml, text: string) {
  const typed = { metadata: {}, ...yaml.fromYaml(text) };
  if (equalJson(typed, yaml.editable(typed as KubeObject))) return typed;
  throw new Error('remove status, and all metadata but name, namespace, labels and annotations');
}

function changesIn(yaml: Yaml, ...objects: [stored: KubeObject, edited: KubeObject]) {
  const [from, to] = objects.map((object) => withoutCause(yaml.editable(object)));
  const { changes } = mergeChange({ from, to, seen: from, now: from });
  const diff = lineDiff(yaml.toYaml(from).split('\n'), yaml.toYaml(to).split('\n'));
  return { fields: changes.map(({ field }) => field), lines: aroundChanges(diff) };
}

/**
 * Edits an object as YAML: the API server validates it, the changes are shown, then it is written.
 */
export function Editor(props: EditProps & { readonly close: () => void }) {
  const { object: newest, kind, notesOf, leaves, WhatIf, close } = props;
  const yaml = useYaml();
  // Pin the version being edited, because the page keeps receiving updates.
  const [object] = useState(newest);
  const [typed, setTyped] = useState<string>();
  const [checked, setChecked] = useState<DryRunResult>();
  const [message, setMessage] = useState('');
  const [fault, setFault] = useState<unknown>();
  if (yaml === undefined) return <Loading />;
  const from = withoutCause(yaml.editable(object));
  const before = yaml.toYaml(from);
  const text = typed ?? before;
  const path = kubePath({ kind, ...object.metadata });
  const send = (isTrial: boolean, seen = object) =>
    writeChange({ path, from, to: withCause(typedIn(yaml, text), message), seen }, isTrial);
  const managerWarning = managerText(object);
  const run = async (step: () => Promise<void>): Promise<void> => {
    setFault(undefined);
    await step().catch((error: unknown) => {
      setFault(error);
      setChecked(undefined);
    });
  };
  const check = () =>
    run(async () => {
      const { before: stored, after: edited } = await send(true);
      const notes = notesOf?.(edited) ?? [];
      setChecked({ text, edited, ...changesIn(yaml, stored, edited), notes });
    });
  const write = (seen?: KubeObject) =>
    run(async () => {
      showDone(await send(false, seen), `${object.metadata.name} is changed`);
      close();
    });
  const isChecked = checked?.text === text;
  const isReady = isChecked && checked.lines.length > 0;
  const left = isChecked && leaves?.(checked.edited);
  const { uid = '', namespace = '' } = object.metadata;
  return (
    <>
      <YamlField
        label={`YAML of ${object.metadata.name}`}
        text={text}
        change={(next) => {
          setTyped(next);
          setFault(undefined);
        }}
      />
      <FieldView field={REASON} value={message} change={setMessage} />
      {managerWarning === undefined ? null : <p class="warning">{managerWarning}.</p>}
      <WriteFault error={fault} goOn={(now) => void write(now)} />
      {isChecked ? <DryRunView {...checked} /> : null}
      {left ? (
        <>
          <p class="strong">All changes from revision {left}:</p>
          <RevisionDiff
            {...{ uid, namespace }}
            before={left}
            after={templateOf(checked.edited as UpdatedJob)}
          />
        </>
      ) : null}
      <div class="actions in-view">
        {isChecked && WhatIf ? <WhatIf job={checked.edited} /> : null}
        <button
          type="button"
          class="button main"
          disabled={text === before}
          onClick={() => void (isReady ? write() : check())}
        >
          {isReady ? 'Apply' : 'Show changes'}
        </button>
        <CancelButton close={close} />
      </div>
    </>
  );
}
