import { useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { showToast } from '../../actions/showToast.ts';
import { createObject } from '../../actions/writeObject.ts';
import { session } from '../../data/api.ts';
import { openPage } from '../../route/navigation.ts';
import { PanelButton } from '../panelButton.tsx';
import { Fault, Loading } from '../states.tsx';
import { YamlField } from './yamlField.tsx';
import { useYaml } from './yamlView.tsx';

/** Example of a job with the usual fields. */
const EXAMPLE = `apiVersion: mezzo.dev/v1alpha1
kind: ServiceJob
metadata:
  name: hello
  namespace: default
spec:
  role: eng
  instances: 2
  template:
    image: nginx:1.29
    ports:
      - name: http
        containerPort: 80
    resources:
      cpus: 500m
      mem: 128Mi
    health:
      http:
        path: /
        port: http
`;

/** Creates an object from YAML, after a dry run in which the API server validates it. */
function NewObject({ close }: { readonly close: () => void }) {
  const yaml = useYaml();
  const [text, setText] = useState(EXAMPLE);
  const [tried, setTried] = useState('');
  const [fault, setFault] = useState('');
  if (yaml === undefined) return <Loading />;
  const isTried = tried === text;
  const send = async (): Promise<void> => {
    setFault('');
    try {
      const { kind, metadata } = await createObject(yaml.fromYaml(text), !isTried);
      if (!isTried) {
        setTried(text);
        return;
      }
      showToast(`${metadata.name} was created`);
      close();
      if (kind?.endsWith('Job') === true)
        openPage(`jobs/${kind}/${metadata.namespace ?? 'default'}/${metadata.name}`);
    } catch (error) {
      setFault(errorMessage(error));
    }
  };
  return (
    <>
      <YamlField label="YAML of the new job" text={text} change={setText} />
      <Fault text={fault} />
      {isTried ? <p>The API server accepts it.</p> : null}
      <div class="actions">
        <button type="button" class="button main" onClick={() => void send()}>
          {isTried ? 'Create' : 'Try'}
        </button>
        <button type="button" class="button" onClick={close}>
          Cancel
        </button>
      </div>
    </>
  );
}

export const NewButton = () =>
  session.value?.actions === false ? null : (
    <PanelButton title="New job" label="New job" size="wide">
      {(close) => <NewObject close={close} />}
    </PanelButton>
  );
