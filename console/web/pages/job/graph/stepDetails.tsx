import type { GraphNode } from '../../../../../common/model/dependencies/jobGraph.ts';
import { mainCondition } from '../../../../../common/model/dependencies/linkedJob.ts';
import type { AdhocJobObject } from '../../../../../common/schema/mezzoKinds.ts';
import { ActionButtons } from '../../../actions/actionButton.tsx';
import { adhocJobActions } from '../../../actions/jobActions.ts';
import { useObject } from '../../../data/kube.ts';
import { useRows } from '../../../data/live.ts';
import { State } from '../../../parts/mark.tsx';
import { Failure } from '../../../parts/states.tsx';
import { messageText } from '../../../parts/text/messageText.tsx';
import { hrefOf } from '../../../route/route.ts';
import { parentsText, STEP_STATES } from './stepWords.ts';

/** The selected step: its reason in full, its links, and the buttons that repair it. */
export function StepDetails({
  node,
  namespace,
}: {
  readonly node: GraphNode;
  readonly namespace: string;
}) {
  const { kind, name, run, state } = node;
  const adhoc = kind === 'AdhocJob' ? name : run;
  const key = `AdhocJob/${namespace}/${adhoc}`;
  const { data, error, reload } = useObject<AdhocJobObject>(
    adhoc === undefined ? undefined : { kind: 'AdhocJob', namespace, name: adhoc },
    { version: useRows('jobs')?.get(key)?.version },
  );
  const message = (data && mainCondition(data)?.message) ?? node.message;
  return (
    <div class="graph-step">
      <div aria-live="polite">
        <p class="actions">
          {kind === undefined ? (
            <span class="strong">{name}</span>
          ) : (
            <a class="link strong" href={hrefOf(`jobs/${kind}/${namespace}/${name}`)}>
              {kind} {name}
            </a>
          )}
          <State {...STEP_STATES[state]} />
          {run === undefined ? null : (
            <a class="link" href={hrefOf(`jobs/${key}`)}>
              View run {run}
            </a>
          )}
        </p>
        <p>
          {message === '' && state === 'NoRun'
            ? 'its run has not been created, or has been deleted'
            : messageText(message)}
        </p>
        {node.parents.length === 0 ? null : <p class="muted">after {parentsText(node)}</p>}
      </div>
      {/* The key closes an open form when another run takes this place. */}
      <div class="actions" key={key}>
        <ActionButtons of={data === undefined ? [] : adhocJobActions(data).shown} />
      </div>
      {error === undefined ? null : <Failure text={error.message} retry={reload} />}
    </div>
  );
}
