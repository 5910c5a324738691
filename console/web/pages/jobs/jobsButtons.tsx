import type { FeedRows } from '../../../../common/schema/http/feed.ts';
import { session } from '../../data/api.ts';
import { lazy } from '../../parts/lazy.tsx';
import { PanelButton } from '../../parts/panelButton.tsx';

const BulkForm = lazy(async () => (await import('../../app/rarePages.ts')).BulkForm);
const NewJobForm = lazy(async () => (await import('../../app/rarePages.ts')).NewJobForm);

/** The most jobs in one action: the user should be able to review the list. */
const MAX_JOBS = 50;

/** The buttons of the list of jobs. `rows` are those that match the filter. */
export function JobsButtons({ rows }: { readonly rows: readonly FeedRows['jobs'][] }) {
  if (session.value?.actions === false) return null;
  const own = rows.filter(({ guests }) => guests === undefined);
  const fits = own.length > 0 && own.length <= MAX_JOBS;
  return (
    <>
      <PanelButton
        title="Change several"
        label="Change several jobs"
        size="wide"
        refusal={fits ? undefined : `Filter the list to between 1 and ${MAX_JOBS} Mezzo jobs first`}
      >
        {(close) => <BulkForm keys={own.map(({ job }) => job).toSorted()} close={close} />}
      </PanelButton>
      <PanelButton title="New job" label="New job" size="wide">
        {(close) => <NewJobForm close={close} />}
      </PanelButton>
    </>
  );
}
