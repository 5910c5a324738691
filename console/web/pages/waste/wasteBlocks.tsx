import type { ComponentChildren } from 'preact';
import { parseJobKey } from '../../../../common/model/keys.ts';
import { unnamedUsage } from '../../../../common/model/usageRows.ts';
import type { Waste } from '../../../wire.ts';
import { jobName } from '../../../words/jobKey.ts';
import { useRows } from '../../data/live.ts';
import { Block } from '../../parts/layout.tsx';
import { OwnerKind } from '../../parts/ownerKind.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { hrefOf } from '../../route/route.ts';
import { WasteTable } from './wasteTable.tsx';

/** The journal also has frameworks, deleted jobs and sums of small jobs, which have no such page. */
function JobName({ job }: { readonly job: string }) {
  const { kind, namespace, name } = parseJobKey(job);
  if (useRows('jobs')?.has(job) === true)
    return (
      <>
        <RowLink href={hrefOf(`jobs/${job}`, { tab: 'size' })}>{jobName(job)}</RowLink>
        <OwnerKind job={job} />
      </>
    );
  return (
    <>
      {name === '' ? `${namespace} ${unnamedUsage({ namespace })}` : jobName(job)}
      <span class="muted at-600"> {kind}</span>
    </>
  );
}

/** Lists the jobs and roles with the most unused resources, or renders `children` if there are none. */
export const WasteBlocks = (props: {
  readonly of: Pick<Waste, 'jobs' | 'roles'>;
  readonly resource: string;
  /** Heading with the total over all jobs. */
  readonly title: string;
  readonly children: ComponentChildren;
}) => {
  const { of, resource, title } = props;
  const [jobs, roles] = [of.jobs.rows, of.roles.rows];
  if (jobs.length + roles.length === 0) return <>{props.children}</>;
  return (
    <>
      {jobs.length === 0 ? null : (
        <Block title={title}>
          <WasteTable
            rows={jobs}
            resource={resource}
            title="Job"
            link={(name) => <JobName job={name} />}
          />
        </Block>
      )}
      {roles.length === 0 ? null : (
        <Block title="By role">
          <WasteTable
            rows={roles}
            resource={resource}
            title="Role"
            link={(name) => <RowLink href={hrefOf(`roles/${name}`)}>{name}</RowLink>}
          />
        </Block>
      )}
    </>
  );
};
