import type { ComponentChildren } from 'preact';
import type { Waste } from '../../../wire.ts';
import { jobName } from '../../../words/jobKey.ts';
import { Block } from '../../parts/layout.tsx';
import { OwnerKind } from '../../parts/ownerKind.tsx';
import { RowLink } from '../../parts/rowLink.tsx';
import { hrefOf } from '../../route/route.ts';
import { WasteTable } from './wasteTable.tsx';

/**
 * Lists the jobs and roles with the most unused resources, or renders `children` if there are none.
 * Framework tasks count only toward their role.
 */
export const WasteBlocks = (props: {
  readonly of: Waste;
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
            link={(name) => (
              <>
                <RowLink href={hrefOf(`jobs/${name}`, { tab: 'size' })}>{jobName(name)}</RowLink>
                <OwnerKind job={name} />
              </>
            )}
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
