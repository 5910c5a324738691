import { useRef } from 'preact/hooks';
import { parseJobKey, parseKey } from '../../../../common/model/keys.ts';
import { isOwnerKey } from '../../../../common/model/ownerKey.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import type { TaskDetails } from '../../../wire.ts';
import { amountText, orderedResources, resourceName } from '../../../words/amounts.ts';
import { jobName } from '../../../words/jobKey.ts';
import { taskShown } from '../../../words/states.ts';
import { durationText } from '../../../words/times.ts';
import { ActionButton } from '../../actions/actionButton.tsx';
import { replaceAction } from '../../actions/taskActions.ts';
import { podPath } from '../../data/kinds.ts';
import { useKube, useObject } from '../../data/kube.ts';
import { useLoaded } from '../../data/loaded.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { CopyButton } from '../../parts/copyButton.tsx';
import { FrameworkLink } from '../../parts/frameworkLink.tsx';
import { Block, Fact, Facts, Head } from '../../parts/layout.tsx';
import { lazy } from '../../parts/lazy.tsx';
import { Mark } from '../../parts/mark.tsx';
import { OwnerKind } from '../../parts/ownerKind.tsx';
import { ProgramFacts } from '../../parts/programFacts.tsx';
import { programOfPod } from '../../parts/programOf.ts';
import { Answer, Empty } from '../../parts/states.tsx';
import { Tabs } from '../../parts/tabs.tsx';
import { messageText } from '../../parts/text/messageText.tsx';
import { Age, Clock } from '../../parts/time.tsx';
import { inQuery } from '../../route/navigation.ts';
import { hrefOf, type PageProps } from '../../route/route.ts';
import { AttemptLinks, Attempts } from './attempts.tsx';
import { containersOf } from './containersOf.ts';
import type { FilesProps } from './files/filesTab.tsx';
import { missingWithout } from './missing.ts';
import { Processes } from './processes.tsx';
import { RunBlock } from './run/runBlock.tsx';
import { isRunOpen, RunButton } from './run/runButton.tsx';
import { LastWords, Log, LogStoreLink } from './taskLog.tsx';
import { taskPath } from './taskPath.ts';
import { UsedFacts } from './usedFacts.tsx';

/** Shows the task's state history: `Assigned 1 s › Starting 6 s › Running 32 s › Failed`. */
function Path({ row, steps: known }: Pick<TaskDetails, 'row' | 'steps'>) {
  const steps = taskPath(row ?? undefined, known);
  return (
    <ol class="path">
      {steps.map(({ state, label, atMs, tookMs }, index) => (
        <li key={`${state} ${atMs}`}>
          <Mark name={taskShown(state).mark} />
          {label}{' '}
          <span class="muted">
            {tookMs !== undefined ? (
              durationText(tookMs)
            ) : row !== null &&
              row.ended === undefined &&
              index === steps.length - 1 &&
              state === row.state ? (
              <Age at={atMs} exact />
            ) : (
              <Clock at={atMs} />
            )}
          </span>
        </li>
      ))}
    </ol>
  );
}

const TaskFacts = ({ row, uid }: Parameters<typeof UsedFacts>[0]) => (
  <Facts>
    <Fact name="Node">
      <a class="mono" href={hrefOf(`agents/${row.agent}`)}>
        {row.agent}
      </a>
    </Fact>
    {row.job === undefined ? (
      <Fact name="Framework">
        <FrameworkLink of={row.framework} />
      </Fact>
    ) : (
      <Fact name={isOwnerKey(row.job) ? 'Owner' : 'Job, instance'}>
        <a href={hrefOf(`jobs/${row.job}`)}>{jobName(row.job)}</a>
        {isOwnerKey(row.job) ? <OwnerKind job={row.job} /> : `, ${row.instance}`}
      </Fact>
    )}
    <Fact name="Role">
      <a href={hrefOf(`roles/${row.role}`)}>{row.role}</a>
    </Fact>
    <Fact name="Tier, priority">
      {row.tier}, {row.priority}
    </Fact>
    {orderedResources(row.resources, row.revocable).map((name) => (
      <Fact key={name} name={resourceName(name)}>
        {amountText(name, (row.resources[name] ?? 0) + (row.revocable[name] ?? 0))}
        {row.revocable[name] === undefined ? null : <span class="muted"> revocable</span>}
      </Fact>
    ))}
    <UsedFacts row={row} uid={uid} />
  </Facts>
);

const Files = lazy<FilesProps>(async () => (await import('../../app/rarePages.ts')).FilesTab);

function LogAndFiles({ isGone, ...log }: Parameters<typeof Log>[0] & { readonly isGone: boolean }) {
  const { row, pod } = log;
  const files = { task: row.task, pod, hasEnded: isGone || row.ended !== undefined };
  return (
    <Tabs
      of={[
        { name: 'log', title: 'Log', show: () => <Log {...log} /> },
        { name: 'files', title: 'Files', show: () => <Files {...files} /> },
      ]}
    />
  );
}

function TaskView({ task, details }: { readonly task: string; readonly details: TaskDetails }) {
  const { row, attempts, steps, lastWords } = details;
  const { namespace, name } = parseKey(task);
  // Keeps the last row, so that the log stays open after the Pod was deleted.
  const last = useRef(row);
  last.current = row ?? last.current;
  const path = last.current === null ? undefined : podPath(task);
  const pod = useKube<Pod>(path, { version: row?.state });
  const job = row?.job ?? details.job;
  const attempt = attempts.find((candidate) => candidate.task === task);
  const message = row?.message || attempt?.message;
  const isRunning = row !== null && row.started !== undefined && row.ended === undefined;
  const containers = containersOf(pod.data);
  return (
    <>
      <Head
        title={name}
        place={
          <>
            <a href={hrefOf('tasks')}>Tasks</a> / {namespace}
            {job === undefined ? null : (
              <>
                {' '}
                / <a href={hrefOf(`jobs/${job}`)}>{jobName(job).split('/')[1]}</a>
              </>
            )}
          </>
        }
      >
        {row === null ? null : (
          <>
            {isRunning ? <RunButton task={task} /> : null}
            {row.ended === undefined ? (
              <CopyButton
                title="Copy kubectl exec"
                text={`kubectl -n ${namespace} exec -it ${name} -- sh`}
              />
            ) : null}
            <ReplaceButton row={row} uid={pod.data?.metadata.uid} />
          </>
        )}
        <LogStoreLink url={details.logUrl} />
      </Head>
      {message ? (
        <p class="said">
          <Mark name={taskShown(row?.state ?? attempt?.state ?? '').mark} />
          <span>{messageText(message)}</span>
        </p>
      ) : null}
      <div class="path-line">
        <Path row={row} steps={steps} />
        <AttemptLinks of={attempts} task={task} />
      </div>
      {row === null ? null : <TaskFacts row={row} uid={pod.data?.metadata.uid} />}
      {row === null || pod.data === undefined ? null : <ProgramFacts {...programOfPod(pod.data)} />}
      {isRunning && isRunOpen() ? (
        <RunBlock
          task={task}
          container={containers.length < 2 ? undefined : inQuery('container', containers[0])}
        />
      ) : null}
      <Processes task={task} pod={pod.data} lastWords={lastWords} />
      {last.current === null ? (
        <LastWords text={lastWords} />
      ) : (
        <LogAndFiles isGone={row === null} row={last.current} pod={pod} lastWords={lastWords} />
      )}
      {attempts.length < 2 ? null : (
        <Block title="All attempts of this instance">
          <Attempts of={attempts} task={task} />
        </Block>
      )}
    </>
  );
}

export function TaskPage({ params }: PageProps) {
  const task = `${params['namespace'] ?? ''}/${params['pod'] ?? ''}`;
  const answer = useLoaded<TaskDetails>(`api/task/${task}`, { everyMs: 3_000 });
  return (
    <Answer
      of={answer}
      title={params['pod'] ?? ''}
      what="Loading the task"
      missing={
        <Empty isPage title={`There is no task ${task}, or you may not see it`}>
          You need the permission to list Pods in {params['namespace']}. A Pod that still waits or
          counts in no role has no page, and a deleted one only if the journal has it.{' '}
          <a class="link" href={hrefOf('tasks')}>
            All tasks
          </a>
        </Empty>
      }
    >
      {(details) => <TaskView task={task} details={details} />}
    </Answer>
  );
}

function ReplaceButton(props: {
  readonly row: TaskRow;
  /** UID of the task's Pod. */
  readonly uid: string | undefined;
}) {
  const { row, uid } = props;
  const { kind, namespace, name } = parseJobKey(row.job ?? '');
  const place = { kind: 'ServiceJob', namespace, name } as const;
  const { data } = useObject<ServiceJobObject>(kind === place.kind ? place : undefined, {
    everyMs: 15_000,
  });
  const warnings = data === undefined ? [] : missingWithout(data);
  const action = replaceAction(row, uid, warnings);
  return action === undefined ? null : <ActionButton action={action} />;
}
