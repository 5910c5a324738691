import { parseJobKey } from '../../../../../common/model/keys.ts';
import { useRows } from '../../../data/live.ts';
import { Block } from '../../../parts/layout.tsx';
import { lazy } from '../../../parts/lazy.tsx';
import { messageText } from '../../../parts/text/messageText.tsx';

const GraphBlock = lazy(async () => (await import('../../../app/rarePages.ts')).GraphBlock);

const TITLES = { Waiting: 'Why it waits', Skipped: 'Why it was skipped', Failed: 'Why it failed' };

/**
 * Shows why a job waits, was skipped or failed, and its graph. The graph's code is loaded only if a
 * job of the namespace has parents.
 */
export function Dependencies({ job }: { readonly job: string }) {
  const { namespace } = parseJobKey(job);
  const rows = useRows('jobs');
  const { after, result, why } = rows?.get(job) ?? {};
  const state = after ?? (result === 'Failed' ? result : undefined);
  const isNeeded = [...(rows?.values() ?? [])].some(
    (row) => row.parents !== undefined && parseJobKey(row.job).namespace === namespace,
  );
  return (
    <>
      {state === undefined ? null : (
        <Block title={TITLES[state]}>
          <p>{messageText(why)}</p>
        </Block>
      )}
      {isNeeded ? <GraphBlock job={job} /> : null}
    </>
  );
}
