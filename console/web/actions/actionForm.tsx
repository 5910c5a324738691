import { useRef, useState } from 'preact/hooks';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { CancelButton } from '../parts/cancelButton.tsx';
import { CopyButton } from '../parts/copyButton.tsx';
import { Mark } from '../parts/mark.tsx';
import { RevisionDiff } from '../parts/yaml/templateDiff.tsx';
import type { Action, Field, Plan, Values } from './plan.ts';
import { writeCode } from './writeCode.ts';
import { WriteFault } from './writeFault.tsx';
import { MESSAGE, NONCE } from './writes.ts';

interface FieldProps {
  readonly field: Omit<Field, 'name' | 'value'>;
  readonly value: string;
  readonly change: (value: string) => void;
}

export const REASON = { label: 'Reason of the change' };

export const FieldView = ({ field, value, change }: FieldProps) => (
  <label>
    {field.label}
    {field.hint === undefined ? null : <span class="muted">{field.hint}</span>}
    {field.kind === 'lines' ? (
      <textarea
        class="field"
        rows={4}
        value={value}
        onInput={({ currentTarget }) => change(currentTarget.value)}
      />
    ) : field.options === undefined ? (
      <input
        class="field"
        inputMode={field.kind === 'number' ? 'numeric' : 'text'}
        autocomplete="off"
        value={value}
        onInput={({ currentTarget }) => change(currentTarget.value)}
      />
    ) : (
      <select
        class="field"
        value={value}
        onChange={({ currentTarget }) => change(currentTarget.value)}
      >
        {field.options.map(([option, text]) => (
          <option key={option} value={option}>
            {text}
          </option>
        ))}
      </select>
    )}
  </label>
);

export const Command = ({ title, text }: { readonly title: string; readonly text: string }) => (
  <details>
    <summary>{title}</summary>
    <pre>{text}</pre>
    <CopyButton plain text={text} />
  </details>
);

export const PlanWarnings = ({ of }: { readonly of: readonly string[] }) =>
  of.map((text) => (
    <p key={text} class="warning">
      <Mark name="pending" />
      {text}
    </p>
  ));

const PlanView = ({ plan }: { readonly plan: Plan }) => (
  <>
    {plan.summary === undefined ? null : <p class="strong">{plan.summary}</p>}
    <dl class="changes" hidden={plan.changes.length === 0}>
      {plan.changes.map(({ what, before, after }) => (
        <div key={what}>
          <dt>{what}</dt>
          <dd>
            <span class="muted">{before}</span> → <span class="strong">{after}</span>
          </dd>
        </div>
      ))}
    </dl>
    {plan.templates === undefined ? null : <RevisionDiff {...plan.templates} />}
    <PlanWarnings of={plan.warnings} />
    {plan.noUndo ? <p class="muted">There is no Undo button: {plan.noUndo}.</p> : null}
    {plan.whatIf && <Command title="Command that names the evicted Pods" text={plan.whatIf} />}
    <Command title="Equivalent kubectl command" text={plan.kubectl} />
  </>
);

/**
 * Shows what an action will change and the equivalent kubectl command. Asks for a reason before
 * running the action.
 */
export function ActionForm(props: { readonly action: Action; readonly close: () => void }) {
  const { action, close } = props;
  const fields = action.fields ?? [];
  // A field that the user has not touched follows the object, and so never counts as changed.
  const [own, setOwn] = useState<Values>(() => ({ [NONCE]: String(Math.random()) }));
  const values = { ...Object.fromEntries(fields.map(({ name, value }) => [name, value])), ...own };
  const [typed, setTyped] = useState('');
  const [fault, setFault] = useState<unknown>();
  const [isBusy, setBusy] = useState(false);
  const decided = action.decide(values);
  // The first preview is what the user has seen. A later change of the same field is a conflict.
  const first = useRef<KubeObject | undefined>(undefined);
  if (typeof decided !== 'string') first.current ??= decided.seen;
  const set = (name: string) => (value: string) => {
    setOwn({ ...own, [name]: value });
    setFault(undefined);
  };
  const isReady =
    typeof decided !== 'string' && (decided.typed === undefined || decided.typed === typed.trim());
  const send = async (seen = first.current): Promise<void> => {
    if (typeof decided === 'string' || !isReady || isBusy) return;
    setBusy(true);
    try {
      const { perform } = await writeCode.load();
      await perform({ ...decided, seen });
      close();
    } catch (error) {
      setFault(error);
      setBusy(false);
    }
  };
  return (
    <form
      class="panel-form"
      aria-busy={isBusy}
      onSubmit={(event) => {
        event.preventDefault();
        void send();
      }}
    >
      {fields.map((field) => (
        <FieldView
          key={field.name}
          field={field}
          value={values[field.name] ?? field.value}
          change={set(field.name)}
        />
      ))}
      {typeof decided === 'string' ? <p class="muted">{decided}</p> : <PlanView plan={decided} />}
      {action.takesMessage ? (
        <FieldView field={REASON} value={values[MESSAGE] ?? ''} change={set(MESSAGE)} />
      ) : null}
      {typeof decided === 'string' || decided.typed === undefined ? null : (
        <FieldView
          field={{ label: `Type ${decided.typed} to continue` }}
          value={typed}
          change={setTyped}
        />
      )}
      <WriteFault error={fault} goOn={(seen) => void send(seen)} />
      <div class="actions">
        <button
          type="submit"
          class={action.isRisky ? 'button risky' : 'button main'}
          disabled={!isReady || isBusy}
        >
          {action.title}
        </button>
        <CancelButton close={close} />
      </div>
    </form>
  );
}
