import { drawnText } from '../../parts/text/drawnText.tsx';
import { Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';

export interface Failure {
  readonly pod: string;
  readonly agent: string;
  readonly at: string;
  readonly message: string;
  readonly lastWords?: string | undefined;
}

/** Recently failed tasks, whose Pods may be deleted already. */
export const Failures = (props: {
  readonly of: readonly Failure[] | undefined;
  readonly namespace: string;
}) =>
  props.of === undefined || props.of.length === 0 ? null : (
    <div class="failures">
      <h2>Recent failures</h2>
      {props.of.map(({ pod, agent, at, message, lastWords }) => (
        <details key={`${pod} ${at}`}>
          <summary>
            <Clock at={Date.parse(at)} /> <span class="mono">{pod}</span> on {agent}:{' '}
            {drawnText(message)}
          </summary>
          <pre class="words">{drawnText(lastWords ?? 'It wrote no output.')}</pre>
          <a class="link" href={hrefOf(`tasks/${props.namespace}/${pod}`)}>
            Log and other attempts
          </a>
        </details>
      ))}
    </div>
  );
