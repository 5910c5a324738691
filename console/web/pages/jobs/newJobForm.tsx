import { useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { FieldView } from '../../actions/actionForm.tsx';
import { announce } from '../../actions/announce.ts';
import { createObject } from '../../actions/createObject.ts';
import type { Values } from '../../actions/plan.ts';
import { type Kind, kubePath } from '../../data/kinds.ts';
import { useRows } from '../../data/live.ts';
import { CancelButton } from '../../parts/cancelButton.tsx';
import { Fault, Loading } from '../../parts/states.tsx';
import { WhatIf } from '../../parts/yaml/whatIf.tsx';
import { YamlField } from '../../parts/yaml/yamlField.tsx';
import { useYaml } from '../../parts/yaml/yamlView.tsx';
import { openPage } from '../../route/navigation.ts';
import { copyOf, newJob, newJobFields } from './newJob.ts';

/** The keys of the visible jobs, and the visible roles, those in use first. */
function useKnown() {
  const jobs = [...(useRows('jobs')?.values() ?? [])];
  const roles = [...jobs.filter(({ tasks }) => tasks > 0), ...(useRows('roles')?.values() ?? [])];
  return { jobs: jobs.map(({ job }) => job), roles: roles.map(({ role }) => role) };
}

function showCreated(after: KubeObject): void {
  const { kind, metadata } = after;
  const path = kubePath({ kind: kind as Kind, ...metadata });
  void announce({ path, after }, `${metadata.name} was created`);
  if (kind?.endsWith('Job'))
    openPage(`jobs/${kind}/${metadata.namespace ?? 'default'}/${metadata.name}`);
}

/** Creates an object from a form or from YAML, after a dry run and a what-if. */
export function NewJobForm(props: {
  readonly original?: AdhocJobObject;
  readonly close: () => void;
}) {
  const { original, close } = props;
  const yaml = useYaml();
  const [typed, setTyped] = useState<Values>({});
  const [ownText, setOwnText] = useState<string>();
  const [tried, setTried] = useState<{ readonly text: string; readonly object: KubeObject }>();
  const [fault, setFault] = useState('');
  const known = useKnown();
  const fields = newJobFields(typed, known);
  if (yaml === undefined) return <Loading />;
  const text = ownText ?? yaml.toYaml(original ? copyOf(original, known.jobs) : newJob(fields));
  const isTried = tried?.text === text;
  const send = async (): Promise<void> => {
    setFault('');
    const object = await createObject(yaml.fromYaml(text), !isTried);
    setTried({ text, object });
    if (!isTried) return;
    close();
    showCreated(object);
  };
  return (
    <>
      <div class="new-job">
        {original ? (
          <p>
            {original.metadata.name} stays as it is: stop it if it should not run. Jobs that wait
            for it do not wait for the copy.
          </p>
        ) : (
          <fieldset disabled={ownText !== undefined} aria-label="The new job">
            {fields.map((field) => (
              <FieldView
                key={field.name}
                field={field}
                value={field.value}
                change={(value) => setTyped({ ...typed, [field.name]: value })}
              />
            ))}
          </fieldset>
        )}
        <YamlField label="YAML of the new job" text={text} change={setOwnText} />
      </div>
      <Fault text={fault} />
      <div class="actions in-view">
        {isTried && tried.object.kind?.endsWith('Job') ? <WhatIf job={tried.object} /> : null}
        <button
          type="button"
          class="button main"
          onClick={() => void send().catch((error: unknown) => setFault(errorMessage(error)))}
        >
          {isTried ? 'Create' : 'Try'}
        </button>
        {ownText === undefined ? null : (
          <button type="button" class="button" onClick={() => setOwnText(undefined)}>
            Discard YAML edits
          </button>
        )}
        <CancelButton close={close} />
      </div>
    </>
  );
}
