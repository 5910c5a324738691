import type { ComponentChildren } from 'preact';
import { parseJobKey } from '../../../../common/model/keys.ts';
import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { usageText, withLent } from '../../../resources.ts';
import { gangText } from '../../../words/gangs.ts';
import { numberText } from '../../../words/numbers.ts';
import { jobShown } from '../../../words/states.ts';
import { ActionButtons, MoreActions } from '../../actions/actionButton.tsx';
import type { ActionSet } from '../../actions/jobActions.ts';
import { Fact, Facts, Head } from '../../parts/layout.tsx';
import { State } from '../../parts/mark.tsx';
import { Age } from '../../parts/time.tsx';
import { hrefOf } from '../../route/route.ts';

export interface JobViewProps<Job> {
  /** `kind/namespace/name`. */
  readonly job: string;
  readonly object: Job;
  readonly row: FeedRows['jobs'] | undefined;
}

export function JobHead(props: {
  readonly job: string;
  readonly actions: ActionSet;
  readonly children?: ComponentChildren;
}) {
  const { kind, namespace, name } = parseJobKey(props.job);
  return (
    <Head
      title={name}
      place={
        <>
          <a href={hrefOf('jobs')}>Jobs</a> /{' '}
          <a href={hrefOf('jobs', { q: `namespace:${namespace}` })}>{namespace}</a> / {kind}
        </>
      }
    >
      <ActionButtons of={props.actions.shown} />
      {props.children}
      <MoreActions of={props.actions.more} />
    </Head>
  );
}

/** Facts that every kind of job has. */
export function JobFacts(props: {
  readonly row: FeedRows['jobs'] | undefined;
  readonly role: string;
  readonly wanted?: number;
  readonly children?: ComponentChildren;
}) {
  const { row, role, wanted } = props;
  return (
    <Facts>
      {row === undefined ? null : (
        <Fact name="State">
          <State {...jobShown(row)} />
        </Fact>
      )}
      {(row?.guests?.roles ?? [{ role }]).map(({ role: path }) => (
        <Fact key={path} name="Role">
          <a href={hrefOf(`roles/${path}`)}>{path}</a>
        </Fact>
      ))}
      {row === undefined ? null : (
        <Fact name="Tier, priority">
          {row.tier}, {numberText(row.priority)}
        </Fact>
      )}
      {row?.gang === undefined ? null : <Fact name="Gang">{gangText(row.gang)}</Fact>}
      {wanted === undefined ? null : (
        <Fact name="Running">
          {numberText(row?.counts?.['running'] ?? 0)} of {numberText(wanted)}
        </Fact>
      )}
      {props.children}
      {row === undefined || row.tasks === 0 ? null : (
        <>
          <Fact name={row.tier === 'revocable' ? 'CPU used of revocable' : 'CPU used of allocated'}>
            {usageText(withLent(row), 'cpus')}
          </Fact>
          <Fact name="Memory">{usageText(withLent(row), 'mem')}</Fact>
        </>
      )}
      {row?.waitingSince === undefined ? null : (
        <Fact name="Oldest waiting">
          <Age at={row.waitingSince} exact />
        </Fact>
      )}
    </Facts>
  );
}
