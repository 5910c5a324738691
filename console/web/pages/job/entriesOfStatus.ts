import { parseJobKey } from '../../../../common/model/keys.ts';
import type { ActivityEntry } from '../../../wire.ts';
import { ruleText } from '../../../words/reasons.ts';
import { updateShown } from '../../../words/states.ts';

/** The lists of recent events in the status of a job. */
export interface StatusHistory {
  readonly update?:
    | {
        readonly events?:
          | readonly {
              readonly at: string;
              readonly state: string;
              readonly revision?: number | undefined;
              readonly message?: string | undefined;
            }[]
          | undefined;
      }
    | undefined;
  readonly preemptions?:
    | readonly {
        readonly id: string;
        readonly startedAt: string;
        readonly agent: string;
        readonly rule: string;
        readonly victims: readonly { readonly job: string }[];
        readonly moves?: readonly { readonly pod: string }[] | undefined;
      }[]
    | undefined;
  readonly preempted?:
    | readonly {
        readonly id: string;
        readonly at: string;
        readonly pod: string;
        readonly by: string;
        readonly rule: string;
      }[]
    | undefined;
  readonly recentFailures?:
    | readonly { readonly pod: string; readonly at: string; readonly message: string }[]
    | undefined;
}

/** Converts the events in a job's status to journal entries, newest first. */
export function entriesOfStatus(job: string, status: StatusHistory): readonly ActivityEntry[] {
  const { namespace, name } = parseJobKey(job);
  const entry = (
    at: string,
    said: Pick<ActivityEntry, 'kind' | 'status' | 'message'>,
    details: ActivityEntry['details'] = {},
  ): ActivityEntry => ({
    id: `${said.status} ${at} ${JSON.stringify(details)}`,
    timestamp: at,
    namespace,
    subject: name,
    job,
    role: '',
    details,
    ...said,
  });
  const all = [
    ...(status.update?.events ?? []).map(({ at, state, revision, message }) =>
      entry(at, {
        kind: 'job',
        status: state,
        message: message ?? `Update to revision ${revision ?? '?'}: ${updateShown(state).label}`,
      }),
    ),
    ...(status.preemptions ?? []).map(({ id, startedAt, agent, rule, victims, moves }) =>
      moves
        ? entry(
            startedAt,
            {
              kind: 'job',
              status: 'MoveStarted',
              message: `began to migrate ${moves.map(({ pod }) => pod).join(', ')} to free capacity on ${agent}`,
            },
            { id },
          )
        : entry(
            startedAt,
            {
              kind: 'preemption',
              status: 'Preempts',
              message: `preempted ${[...new Set(victims.map((victim) => victim.job))].join(', ')} to free capacity on ${agent}: ${ruleText(rule)}`,
            },
            { id },
          ),
    ),
    ...(status.preempted ?? []).map(({ id, at, pod, by, rule }) =>
      entry(
        at,
        {
          kind: 'preemption',
          status: 'TaskPreempted',
          message: `${pod} was preempted by ${by}: ${ruleText(rule)}`,
        },
        { id, pod },
      ),
    ),
    ...(status.recentFailures ?? []).map(({ pod, at, message }) =>
      entry(at, { kind: 'task', status: 'FAILED', message }, { pod }),
    ),
  ];
  return all.toSorted((left, right) => Date.parse(right.timestamp) - Date.parse(left.timestamp));
}
