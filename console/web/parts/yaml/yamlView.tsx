import { useEffect, useState } from 'preact/hooks';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { CopyButton } from '../copyButton.tsx';
import { Loading } from '../states.tsx';
import { suggestReload } from '../suggestReload.ts';
import { yamlLine } from './yamlLine.ts';

type Yaml = typeof import('./yamlText.ts')['YAML'];

/** Loads the YAML library on demand. */
export function useYaml(): Yaml | undefined {
  const [yaml, setYaml] = useState<{ readonly of: Yaml }>();
  useEffect(() => {
    import('./yamlText.ts').then(({ YAML }) => setYaml({ of: YAML })).catch(suggestReload);
  }, []);
  return yaml?.of;
}

export const YamlLines = ({ text }: { readonly text: string }) => (
  <pre class="yaml">
    {text.split('\n').map((line, index) => (
      // biome-ignore lint/suspicious/noArrayIndexKey: lines have no other name
      <div key={index}>
        {yamlLine(line).map(({ text: part, kind }) =>
          kind === undefined ? part : <span class={kind}>{part}</span>,
        )}
        {line === '' ? '\n' : null}
      </div>
    ))}
  </pre>
);

/** An object as in `kubectl get -o yaml`, without internal fields of the API server. */
export function YamlView({ object }: { readonly object: KubeObject }) {
  const yaml = useYaml();
  const [withStatus, setWithStatus] = useState(false);
  if (yaml === undefined) return <Loading />;
  const { status } = object as KubeObject & { readonly status?: unknown };
  const text = yaml.toYaml({ ...yaml.editable(object), ...(withStatus ? { status } : {}) });
  return (
    <>
      <div class="filter">
        <CopyButton text={text} />
        <label class="check">
          <input
            type="checkbox"
            checked={withStatus}
            onChange={({ currentTarget }) => setWithStatus(currentTarget.checked)}
          />
          with status
        </label>
      </div>
      <YamlLines text={text} />
    </>
  );
}
