import { randomUUID } from 'node:crypto';
import type { Json } from '../wire/protobuf.ts';
import { calls, events, type Proof, silent, states, updates } from './fault.ts';

const uuid = (): string => Buffer.from(randomUUID().replaceAll('-', ''), 'hex').toString('base64');

const stateOf = (event: Json): unknown =>
  ((event['update'] as Json | undefined)?.['status'] as Json | undefined)?.['state'];

/** Returns a copy of a task update with a different state. */
const withState = (event: Json, state: string): Json => {
  const { status } = event['update'] as { status: Json };
  return { ...event, update: { status: { ...status, state } } };
};

/** §1.7 to §1.10 and §1.12: tasks, their updates, and calls about them. */
export const TASK_PROOFS: readonly Proof[] = [
  {
    wrong: 'times are in milliseconds',
    breaks: ['1.8/update'],
    report: /a timestamp in seconds/,
    fault: updates((status) => ({ ...status, timestamp: Date.now() })),
  },
  {
    wrong: 'a task is reported as running before it starts',
    breaks: ['1.8/starting-then-running'],
    report: /states \["TASK_STARTING","TASK_RUNNING"\]; got \["TASK_RUNNING"\]/,
    fault: states('TASK_STARTING', 'TASK_RUNNING'),
  },
  {
    wrong: 'updates do not wait for acknowledgements',
    breaks: ['1.8/in-order', '1.8/not-resent-when-acknowledged'],
    report: /no (second state|further update) for/,
    fault: events('UPDATE', (_body, event) => [event, withState(event, 'TASK_RUNNING')]),
  },
  {
    wrong: 'an update that comes again has another uuid',
    breaks: ['1.8/resent', '1.8/resent-after-failover'],
    report: /expected uuid/,
    fault: updates((status) => ({ ...status, uuid: uuid() })),
  },
  {
    wrong: 'reconciliation makes an update of its own',
    breaks: ['1.8/reconcile-implicit'],
    report: /uuid nothing/,
    fault: updates((status) =>
      status['reason'] === 'REASON_RECONCILIATION' ? { ...status, uuid: uuid() } : status,
    ),
  },
  {
    wrong: 'reconciliation reports another state',
    breaks: [
      '1.7/tasks-survive',
      '1.8/reconcile-explicit',
      '1.8/reconcile-of-others',
      '1.8/reconcile-unknown-*',
      '1.8/reconcile-no-agent*',
      '1.9/kill-unknown',
      '1.10/tasks-stay',
      '1.4/accept-inverse-offers-recorded',
      '1.4/decline-inverse-offers-recorded',
      '2.13/deactivate-agent',
    ],
    report: /expected state TASK_\w+; got TASK_STAGING/,
    fault: updates((status) =>
      status['reason'] === 'REASON_RECONCILIATION' ? { ...status, state: 'TASK_STAGING' } : status,
    ),
  },
  {
    wrong: 'acknowledgements are forgotten',
    breaks: ['1.8/kept-until-acknowledged'],
    report: /no word of a task whose end was acknowledged|to become TASK_RUNNING/,
    fault: {
      call: (call) => {
        // Acknowledgements sent before the task ends must still be forwarded, or no further updates
        // would arrive.
        const isEnd =
          call['type'] === 'ACKNOWLEDGE' && ended.has(idOf(call['acknowledge'] as Json));
        return isEnd ? undefined : call;
      },
      event(event) {
        if (stateOf(event) === 'TASK_KILLED')
          ended.add(idOf((event['update'] as { status: Json }).status));
        return [event];
      },
    },
  },
  {
    wrong: 'a task that finished is reported as failed, and the other way round',
    breaks: ['1.8/finished', '1.8/argv'],
    report: /to become TASK_FINISHED; got .*TASK_FAILED/,
    fault: states('TASK_FINISHED', 'TASK_FAILED'),
  },
  {
    wrong: 'a task that failed does not say why',
    breaks: ['1.8/failed', '1.8/max-completion-time', '1.8/memory'],
    report: /a message with the exit code|expected reason REASON/,
    fault: updates((status) =>
      status['state'] === 'TASK_FAILED'
        ? { ...status, message: 'it failed', reason: 'REASON_COMMAND_EXECUTOR_FAILED' }
        : status,
    ),
  },
  {
    wrong: 'the id of a task is taken for ever',
    breaks: ['1.8/id-again'],
    report: /to become TASK_RUNNING; got/,
    fault: calls('ACCEPT', (body) => {
      const [operation] = body['operations'] as readonly { launch?: { task_infos: Json[] } }[];
      const id = idOf(operation?.launch?.task_infos[0] ?? {});
      if (launched.has(id)) return undefined;
      launched.add(id);
      return body;
    }),
  },
  {
    wrong: 'health is not reported',
    breaks: ['1.8/healthy'],
    report: /healthy, then not/,
    fault: updates(({ healthy: _hidden, ...status }) => status),
  },
  {
    wrong: 'everybody hears of TASK_KILLING',
    breaks: ['1.9/kill'],
    report: /states \["TASK_KILLED"\]; got \["TASK_KILLING","TASK_KILLED"\]/,
    fault: events('UPDATE', (_body, event) =>
      stateOf(event) === 'TASK_KILLED' ? [withState(event, 'TASK_KILLING'), event] : [event],
    ),
  },
  {
    wrong: 'nobody hears of TASK_KILLING',
    breaks: ['1.9/killing'],
    report: /states \["TASK_KILLING","TASK_KILLED"\]; got/,
    fault: states('TASK_KILLING', 'TASK_KILLED'),
  },
  {
    wrong: 'a task that was killed is reported as failed',
    breaks: ['1.9/kill-policy', '1.12/group-fate', '2.13/drain-agent'],
    report: /to become TASK_KILLED; got .*TASK_FAILED/,
    fault: states('TASK_KILLED', 'TASK_FAILED'),
  },
  {
    wrong: 'KILL ignores the agent',
    breaks: ['1.9/kill-wrong-agent'],
    report: /no update of the task/,
    fault: calls('KILL', ({ agent_id: _ignored, ...body }) => body),
  },
  {
    wrong: 'an invalid ACCEPT is reported with another reason',
    breaks: [
      '1.12/offers-none*',
      '1.12/offers-unknown*',
      '1.12/offers-twice*',
      '1.12/offers-used*',
      '1.12/offers-mixed*',
      '1.12/offers-of-others',
      '1.7/offers-void-without-rescind',
    ],
    report: /reason REASON_INVALID_OFFERS; got REASON_RECONCILIATION/,
    fault: updates((status) =>
      status['reason'] === 'REASON_INVALID_OFFERS'
        ? { ...status, reason: 'REASON_RECONCILIATION' }
        : status,
    ),
  },
  {
    wrong: 'an invalid task is reported as lost',
    breaks: [
      '1.12/launch-task-id*',
      '1.12/launch-agent',
      '1.12/launch-too-much',
      '1.12/launch-not-offered',
      '1.12/launch-no-resources',
      '1.12/launch-negative',
      '1.12/launch-no-command',
      '1.12/launch-command-and-executor',
      '1.12/launch-kill-policy',
      '1.12/launch-max-completion-time',
      '1.12/launch-limits-*',
      '1.12/launch-custom-without-command',
      '1.12/launch-default-with-command',
      '1.12/launch-executor-of-others',
      '1.12/launch-check-http',
      '1.12/launch-health-check-*',
      '1.12/launch-docker-without-docker',
      '1.12/launch-variable-without-value',
      '1.12/launch-duplicate',
      '1.12/launch-operation-id',
      '1.12/launch-in-order',
      '1.12/volume-whole',
      '1.12/group-no-type',
      '1.12/group-small-executor',
      '1.12/group-no-disk',
      '1.12/group-default-with-command',
      '1.12/group-too-much',
      '1.12/group-docker-task',
    ],
    report: /state( of \S+)? TASK_ERROR; got TASK_LOST/,
    fault: states('TASK_ERROR', 'TASK_LOST'),
  },
  {
    wrong: 'a good task is refused',
    breaks: [
      '1.10/suppressed-offers-stay',
      '1.12/launch-zero-resource',
      '1.12/launch-any-id',
      '1.12/reserve-then-launch',
      '1.12/create-then-launch',
    ],
    report: /to become TASK_RUNNING; got .*TASK_ERROR/,
    fault: updates((status) =>
      status['state'] === 'TASK_ERROR' ? status : { ...status, state: 'TASK_ERROR' },
    ),
  },
  {
    wrong: 'the tasks of a group are on several agents',
    breaks: ['1.12/group'],
    report: /expected agent/,
    fault: updates((status) =>
      status['state'] === 'TASK_RUNNING' && status['uuid'] !== undefined
        ? { ...status, agent_id: { value: randomUUID() } }
        : status,
    ),
  },
  {
    wrong: 'offers are taken back without a word',
    breaks: [
      '1.5/unavailability',
      '1.10/role-removed',
      '2.13/update-weights-rescinds',
      '2.13/update-quota-limits-offers',
      '2.13/machine-down',
    ],
    report: /expected RESCIND.* within/,
    fault: silent('RESCIND'),
  },
];

const launched = new Set<unknown>();
const ended = new Set<unknown>();
const idOf = (body: Json): unknown => (body['task_id'] as Json)['value'];
