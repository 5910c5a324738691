import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { numberText } from '../../../words/numbers.ts';
import { durationText, timeOf } from '../../../words/times.ts';
import { adhocJobActions } from '../../actions/jobActions.ts';
import { useOwnTasks } from '../../data/ownTasks.ts';
import { Block, Fact } from '../../parts/layout.tsx';
import { ProgramFacts } from '../../parts/programFacts.tsx';
import { programOfJob } from '../../parts/programOf.ts';
import { Age, Clock } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';
import { CopyJobButton } from '../jobs/jobsButtons.tsx';
import { Blocks } from './blocks.tsx';
import { countBlocks } from './decideBlocks.ts';
import { decideStrip } from './decideStrip.ts';
import { Dependencies } from './graph/dependencies.tsx';
import { JobFacts, JobHead, type JobViewProps } from './jobHead.tsx';
import { JobTabs } from './jobTabs.tsx';
import { LogsLink, tasksPart } from './jobTasks.tsx';
import { Parameters } from './parameters.tsx';
import { Preemptions } from './preemptions.tsx';
import { Warnings } from './warnings.tsx';
import { WhyBlock } from './whyBlock.tsx';

const WORDS = { new: 'finished', old: 'running', waiting: 'to do' };

function Took({ status }: Pick<AdhocJobObject, 'status'>) {
  const began = timeOf(status?.startedAt);
  const ended = timeOf(status?.finishedAt);
  if (began === undefined) return null;
  return (
    <Fact name={ended === undefined ? 'Running for' : 'Took'}>
      {ended === undefined ? <Age at={began} exact /> : durationText(ended - began)}
    </Fact>
  );
}

/** Progress of an AdhocJob. */
export function AdhocJobView({ job, object, row }: JobViewProps<AdhocJobObject>) {
  const { spec, status = {} } = object;
  const own = useOwnTasks('job', job);
  const instances = desiredInstances(object);
  const began = timeOf(status.startedAt);
  const strip = decideStrip(instances, own.tasks?.values() ?? [], status);
  return (
    <>
      <JobHead job={job} actions={adhocJobActions(object)}>
        <CopyJobButton job={object} />
      </JobHead>
      <JobFacts row={row} role={reportedRoleOf(object)}>
        {row?.run === undefined ? null : (
          <Fact name="Run of">
            <a href={hrefOf(`jobs/${row.run.of}`)}>{parseJobKey(row.run.of).name}</a>
          </Fact>
        )}
        {began === undefined ? null : (
          <Fact name="Began">
            <Clock at={began} />
          </Fact>
        )}
        <Took status={status} />
        {(status.failures ?? 0) === 0 ? null : (
          <Fact name="Failed attempts">{numberText(status.failures ?? 0)}</Fact>
        )}
      </JobFacts>
      <ProgramFacts {...programOfJob(spec)} />
      <WhyBlock pending={status.pending} job={job} needs={spec.template?.resources} />
      <Warnings row={row} shown={[status.pending?.summary]} />
      <Dependencies job={job} />
      <Preemptions status={status} />
      {row?.run === undefined ? null : <Parameters of={spec.parameters} />}
      {instances <= 1 ? null : (
        <Block title={`${numberText(countBlocks(strip).new)} of ${numberText(instances)} finished`}>
          <Blocks blocks={strip} words={WORDS} />
        </Block>
      )}
      <JobTabs
        job={job}
        object={object}
        status={status}
        first={tasksPart(job, own, status.recentFailures)}
      >
        <LogsLink tasks={own.tasks} />
      </JobTabs>
    </>
  );
}
