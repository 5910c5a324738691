import { parseKey } from '../../../../../common/model/keys.ts';
import { inQuery, setQuery } from '../../../route/navigation.ts';
import { hrefOf } from '../../../route/route.ts';

const COLOURS = 7;

/** Returns the CSS class of the coloured border that marks the lines of one log. */
export const edgeOf = (pods: readonly string[], pod: string): string =>
  `of${pods.indexOf(pod) % COLOURS}`;

/**
 * Legend of the log colours. The first log belongs to this page's task and cannot be removed; all
 * others can.
 */
export function LogNames({ pods }: { readonly pods: readonly string[] }) {
  const others = inQuery('with').split(',');
  return (
    <ul class="log-names" aria-label="Logs">
      {pods.map((pod, index) => {
        const { namespace, name } = parseKey(pod);
        const task = `${namespace}/${name}`;
        return (
          <li key={pod} class={`line ${edgeOf(pods, pod)}`}>
            <a class="mono" href={hrefOf(`tasks/${task}`)}>
              {name}
            </a>
            {index === 0 ? null : (
              <button
                type="button"
                class="button plain"
                aria-label={`Remove ${name}`}
                onClick={() =>
                  setQuery({ with: others.filter((other) => other !== task).join(',') })
                }
              >
                ✕
              </button>
            )}
          </li>
        );
      })}
    </ul>
  );
}
