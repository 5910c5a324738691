import { useEffect, useState } from 'preact/hooks';
import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { KubeObject } from '../../../../common/ports/kubeApi.ts';
import { jobName } from '../../../words/jobKey.ts';
import { countText } from '../../../words/numbers.ts';
import { FieldView, REASON } from '../../actions/actionForm.tsx';
import { objectionTo } from '../../actions/announce.ts';
import { send } from '../../actions/perform.ts';
import type { Plan } from '../../actions/plan.ts';
import { callKube } from '../../data/api.ts';
import { type Kind, kubePath } from '../../data/kinds.ts';
import { CancelButton } from '../../parts/cancelButton.tsx';
import { Loading } from '../../parts/states.tsx';
import { BULK_ACTIONS, bulkPlan, planText } from './bulkPlan.ts';

/** Each job by its key, or the error from reading it. */
type Jobs = readonly (readonly [key: string, job: KubeObject | string])[];

async function readJob(key: string): Promise<Jobs[number]> {
  const { kind, namespace, name } = parseJobKey(key);
  return [
    key,
    await callKube(kubePath({ kind: kind as Kind, namespace, name })).catch(errorMessage),
  ];
}

interface Row {
  readonly job: string;
  readonly plan: Plan | string;
}

/** Writes the plans one after the other. A failure does not stop the others. */
function useResults() {
  const [results, setResults] = useState<{ readonly [job: string]: string }>();
  const run = async (rows: readonly Row[]): Promise<void> => {
    setResults(Object.fromEntries(rows.map(({ job }) => [job, 'Waiting …'])));
    for (const { job, plan } of rows) {
      if (typeof plan === 'string') continue;
      const show = (result: string) => setResults((former) => ({ ...former, [job]: result }));
      await send(plan).then(
        // The next write does not wait for the operator's answer to this one.
        (written) => void objectionTo(written).then((objection) => show(objection ?? 'Done')),
        (error: unknown) => show(`Failed: ${errorMessage(error)}`),
      );
    }
  };
  return { results, run };
}

const JobLine = (
  props: Row & {
    readonly isChosen: boolean;
    readonly result: string | undefined;
    readonly toggle: () => void;
  },
) => {
  const { job, plan, result } = props;
  const isSkipped = typeof plan === 'string';
  return (
    <label class="check">
      <input
        type="checkbox"
        checked={props.isChosen}
        disabled={isSkipped || result !== undefined}
        onChange={props.toggle}
      />
      <span>
        <span class="strong">{jobName(job)}</span>{' '}
        <span class={result?.startsWith('Failed') ? 'fault' : 'muted'}>
          {isSkipped ? `Skipped: ${plan}` : (result ?? planText(plan))}
        </span>
      </span>
    </label>
  );
};

const ACTION = { label: 'Action', options: BULK_ACTIONS.map((title) => [title, title] as const) };

/**
 * Applies one action to several jobs. No job joins the list after the form has opened, and a job
 * that leaves `keys` is skipped.
 */
export function BulkForm(props: { readonly keys: readonly string[]; readonly close: () => void }) {
  const [jobs, setJobs] = useState<Jobs>();
  const [title, setTitle] = useState('Restart');
  const [message, setMessage] = useState('');
  const [typed, setTyped] = useState('');
  const [excluded, setExcluded] = useState<{ readonly [job: string]: boolean }>({});
  const { results, run } = useResults();
  useEffect(() => void Promise.all(props.keys.map(readJob)).then(setJobs), []);
  if (jobs === undefined) return <Loading what="Reading the jobs" />;
  const asked = { title, message, nowMs: Date.now() };
  const rows = jobs.map(([job, object]): Row => {
    // The action itself may take a job out of the filter.
    if (!results && !props.keys.includes(job)) return { job, plan: 'it is no longer in the list' };
    return { job, plan: typeof object === 'string' ? object : bulkPlan(object, asked) };
  });
  const chosen = rows.filter(({ job, plan }) => typeof plan !== 'string' && !excluded[job]);
  const phrase = `${title.toLowerCase()} ${chosen.length}`;
  const isReady = chosen.length > 0 && typed.trim() === phrase;
  return (
    <>
      {results ? null : <FieldView field={ACTION} value={title} change={setTitle} />}
      {rows.map((row) => (
        <JobLine
          key={row.job}
          {...row}
          isChosen={chosen.includes(row)}
          result={results && (results[row.job] ?? 'Skipped')}
          toggle={() => setExcluded({ ...excluded, [row.job]: !excluded[row.job] })}
        />
      ))}
      {results || title === 'Delete' ? null : (
        <FieldView field={REASON} value={message} change={setMessage} />
      )}
      {results || chosen.length === 0 ? null : (
        <FieldView
          field={{ label: `There is no undo. Type “${phrase}” to continue` }}
          value={typed}
          change={setTyped}
        />
      )}
      <div class="actions in-view">
        {results ? null : (
          <button
            type="button"
            class={title === 'Delete' ? 'button risky' : 'button main'}
            disabled={!isReady}
            onClick={() => void run(chosen)}
          >
            {title}: {countText(chosen.length, 'job')}
          </button>
        )}
        <CancelButton close={props.close} title={results ? 'Close' : 'Cancel'} />
      </div>
    </>
  );
}
