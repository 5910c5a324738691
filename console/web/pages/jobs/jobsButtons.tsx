import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import type { AdhocJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { useRefusal } from '../../actions/rights.ts';
import { rightTo } from '../../actions/writes.ts';
import { session } from '../../data/api.ts';
import { lazy } from '../../parts/lazy.tsx';
import { PanelButton } from '../../parts/panelButton.tsx';

const BulkForm = lazy(async () => (await import('../../app/rarePages.ts')).BulkForm);
const NewJobForm = lazy(async () => (await import('../../app/rarePages.ts')).NewJobForm);

/** The most jobs in one action: the user should be able to review the list. */
const MAX_JOBS = 50;

/** The buttons of the list of jobs. `rows` are those that match the filter. */
export function JobsButtons(props: {
  readonly rows: readonly FeedRows['jobs'][];
  /** Why the filter cannot be read. */
  readonly fault?: string | undefined;
}) {
  const { rows, fault } = props;
  if (session.value?.actions === false) return null;
  const own = rows.filter(({ guests }) => guests === undefined);
  const fits = own.length > 0 && own.length <= MAX_JOBS;
  return (
    <>
      <PanelButton
        title="Change several"
        label="Change several jobs"
        size="wide"
        refusal={
          fault ??
          (fits ? undefined : `Filter the list to between 1 and ${MAX_JOBS} Mezzo jobs first`)
        }
      >
        {(close) => <BulkForm keys={own.map(({ job }) => job).toSorted()} close={close} />}
      </PanelButton>
      <PanelButton title="New job" label="New job" size="wide">
        {(close) => <NewJobForm close={close} />}
      </PanelButton>
    </>
  );
}

/** The template of an AdhocJob cannot be changed, so a user corrects it in a copy. */
export function CopyJobButton({ job }: { readonly job: AdhocJobObject }) {
  const { namespace } = job.metadata;
  const refusal = useRefusal(rightTo('create', { kind: 'AdhocJob', namespace }));
  return session.value?.actions === false ? null : (
    <PanelButton title="Start a copy" label="Start a copy" size="wide" refusal={refusal}>
      {(close) => <NewJobForm original={job} close={close} />}
    </PanelButton>
  );
}
