import { desiredInstances } from '../../../../common/model/desiredInstances.ts';
import { reportedRoleOf } from '../../../../common/model/reportedRole.ts';
import { revisionLeft } from '../../../../common/model/update/afterEdit.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { serviceJobActions } from '../../actions/jobActions.ts';
import { editNotes } from '../../actions/updateActions.ts';
import { useOwnTasks } from '../../data/ownTasks.ts';
import { HistoryChart } from '../../parts/chart/historyChart.tsx';
import { lazy } from '../../parts/lazy.tsx';
import { EditButton } from '../../parts/yaml/editButton.tsx';
import { inQuery } from '../../route/navigation.ts';
import { Dependencies } from './graph/dependencies.tsx';
import { JobFacts, JobHead, type JobViewProps } from './jobHead.tsx';
import { JobTabs } from './jobTabs.tsx';
import { LogsLink, tasksPart } from './jobTasks.tsx';
import { WhatIf } from './lazyWhatIf.ts';
import { Preemptions } from './preemptions.tsx';
import { RightSize } from './rightSize.tsx';
import { ServiceProgram } from './serviceProgram.tsx';
import { UpdateBlock } from './updateBlock.tsx';
import { isNotable } from './updateText.ts';
import { Warnings } from './warnings.tsx';
import { WhyBlock } from './whyBlock.tsx';

const Revisions = lazy(async () => (await import('../../app/rarePages.ts')).Revisions);
const RevisionChange = lazy(async () => (await import('../../app/rarePages.ts')).RevisionChange);

export function ServiceJobView({ job, object, row }: JobViewProps<ServiceJobObject>) {
  const { spec, status = {} } = object;
  const own = useOwnTasks('job', job);
  const { update } = status;
  const actions = serviceJobActions(object, Date.now(), inQuery('revision'));
  return (
    <>
      <JobHead job={job} actions={actions}>
        <EditButton
          WhatIf={WhatIf}
          object={object}
          kind="ServiceJob"
          notesOf={(edited) => editNotes(object, edited as ServiceJobObject)}
          leaves={(edited) => revisionLeft(object, edited as ServiceJobObject)}
        />
      </JobHead>
      <JobFacts row={row} role={reportedRoleOf(object)} wanted={desiredInstances(object)} />
      <ServiceProgram job={object} />
      <WhyBlock pending={status.pending} job={job} needs={spec.template?.resources} />
      <Warnings row={row} shown={[status.pending?.summary]} />
      <Preemptions status={status} />
      {update !== undefined && isNotable(update) ? (
        <UpdateBlock job={object} update={update} tasks={own.tasks} />
      ) : null}
      <Dependencies job={job} />
      <JobTabs
        job={job}
        object={object}
        status={status}
        first={tasksPart(job, own, status.recentFailures)}
        more={[
          {
            name: 'revisions',
            title: 'Revisions',
            show: () => (
              <>
                <Revisions {...object} />
                <RevisionChange job={object} actions={actions.shown} />
              </>
            ),
          },
          {
            name: 'size',
            title: 'Right size',
            show: () => (
              <>
                <RightSize sizing={status.sizing} />
                <HistoryChart of={`job:${job}`} />
              </>
            ),
          },
        ]}
      >
        <LogsLink tasks={own.tasks} />
      </JobTabs>
    </>
  );
}
