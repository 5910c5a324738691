import { useEffect, useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { createStage, readBase } from '../../../../common/model/stages/createStage.ts';
import { DEFAULT_TTL } from '../../../../common/model/stages/lifetime.ts';
import {
  type Base,
  planStage,
  proposedRole,
  type StagePlan,
  stageNameOf,
} from '../../../../common/model/stages/planStage.ts';
import type { StageManifest, Texts } from '../../../../common/model/stages/types.ts';
import { countText } from '../../../words/numbers.ts';
import { Command, FieldView, PlanWarnings } from '../../actions/actionForm.tsx';
import { showToast } from '../../actions/showToast.ts';
import { session } from '../../data/api.ts';
import { CancelButton } from '../../parts/cancelButton.tsx';
import { Fault, Loading } from '../../parts/states.tsx';
import { consoleStageApi } from './consoleStageApi.ts';
import { commandFor, filled, imagesIn, proposedName } from './stageRequest.ts';

interface Props {
  readonly stages: readonly StageManifest[];
  readonly close: () => void;
}

const LABELS: Texts = { name: 'Name', role: 'Role to charge', ttl: 'Lifetime' };

const TextFields = (props: {
  readonly values: Texts;
  readonly label: (name: string) => string;
  readonly change: (update: (former: Texts) => Texts) => void;
}) => (
  <>
    {Object.entries(props.values).map(([name, value]) => (
      <FieldView
        key={name}
        field={{ label: props.label(name) }}
        value={value}
        change={(text) => props.change((former) => ({ ...former, [name]: text }))}
      />
    ))}
  </>
);

/** Without a `value`, it shows no choice, so that one name after another can be picked. */
function Choice(props: {
  readonly label: string;
  readonly names: readonly string[];
  readonly value?: string;
  readonly change: (name: string) => void;
}) {
  const { label, names, value = '', change } = props;
  const options = [...new Set([value, ...names])]
    .toSorted()
    .map((name) => [name, name || 'Choose …'] as const);
  return names.length === 0 ? null : (
    <FieldView field={{ label, options }} value={value} change={change} />
  );
}

const PlanView = ({ plan, command }: { readonly plan: StagePlan; readonly command: string }) => (
  <>
    <p class="strong">
      {plan.stage.metadata.name} gets {countText(plan.jobs.length, 'job')} of its own. Other names
      lead to {plan.stage.spec.base}.
    </p>
    <PlanWarnings
      of={plan.withheld.map(
        ({ name }) => `Secret ${name} is not copied; the command copies it with --secret ${name}`,
      )}
    />
    <PlanWarnings of={plan.notes} />
    <Command title="Equivalent command" text={command} />
  </>
);

function useCreation(close: () => void) {
  const [state, setState] = useState({ isBusy: false, fault: '' });
  const create = async (plan: StagePlan): Promise<void> => {
    setState({ isBusy: true, fault: '' });
    try {
      await createStage(consoleStageApi(), plan);
      showToast(`${plan.stage.metadata.name} is set up`);
      close();
    } catch (error) {
      setState({ isBusy: false, fault: errorMessage(error) });
    }
  };
  return { ...state, create };
}

function Overrides({ base, stages, close }: Props & { readonly base: Base }) {
  const owner = session.value?.user ?? '';
  const [edits, setEdits] = useState<Texts>({});
  const { name: given = proposedName(owner) } = edits;
  const existing = stages.find(
    ({ metadata }) => metadata.name === stageNameOf({ name: given.trim(), owner }),
  );
  // An existing stage keeps its role and expiry, unless the user enters others.
  const values = {
    name: given,
    role: existing?.spec.role ?? proposedRole(base.stage) ?? '',
    ttl: existing === undefined ? DEFAULT_TTL : '',
    ...edits,
  };
  const [images, setImages] = useState<Texts>({});
  const [parameters, setParameters] = useState<Texts>({});
  const { isBusy, fault, create } = useCreation(close);
  const request = { name: '', ...filled(values), owner, images: filled(images), parameters };
  const plan = planStage(request, { base, existing, nowMs: Date.now() });
  const inherited = base.stage.spec.parameters ?? {};
  const submit = (event: Event): void => {
    event.preventDefault();
    if (plan.ok && !isBusy) void create(plan.value);
  };
  return (
    <form class="panel-form" onSubmit={submit}>
      <TextFields values={values} label={(name) => LABELS[name] ?? name} change={setEdits} />
      <Choice
        label="Override a job"
        names={base.jobs.map(({ metadata }) => metadata.name)}
        change={(name) => setImages({ ...images, ...imagesIn(base, name) })}
      />
      <TextFields
        values={images}
        label={(name) => `Image of ${name} (empty: no override)`}
        change={setImages}
      />
      <Choice
        label="Change a parameter"
        names={Object.keys(inherited)}
        change={(name) => setParameters({ ...parameters, [name]: inherited[name] ?? '' })}
      />
      <TextFields values={parameters} label={String} change={setParameters} />
      {plan.ok ? (
        <PlanView plan={plan.value} command={commandFor(request, base.stage.metadata.name)} />
      ) : (
        <p class="muted">{plan.refusal}</p>
      )}
      <Fault text={fault} />
      <div class="actions">
        <button type="submit" class="button main" disabled={!plan.ok || isBusy}>
          {existing === undefined ? 'Create environment' : 'Update environment'}
        </button>
        <CancelButton close={close} />
      </div>
    </form>
  );
}

function FromBase({ name, ...props }: Props & { readonly name: string }) {
  const [base, setBase] = useState<Base | string>();
  useEffect(() => void readBase(consoleStageApi(), name).catch(errorMessage).then(setBase), [name]);
  if (base === undefined) return <Loading what={`Reading ${name}`} />;
  return typeof base === 'string' ? <Fault text={base} /> : <Overrides base={base} {...props} />;
}

/** Does what `mezzo stage create` does, except that it copies no Secret. */
export function StageForm({ stages, close }: Props) {
  const shared = stages.find(({ spec }) => spec.base === undefined) ?? stages[0];
  const [name, setName] = useState(shared?.metadata.name ?? '');
  return (
    <div class="panel-form">
      <Choice
        label="Base"
        names={stages.map(({ metadata }) => metadata.name)}
        value={name}
        change={setName}
      />
      <FromBase key={name} name={name} stages={stages} close={close} />
    </div>
  );
}
