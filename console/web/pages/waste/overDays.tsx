import type { Waste } from '../../../wire.ts';
import { amountText } from '../../../words/amounts.ts';
import { useLoaded } from '../../data/loaded.ts';
import { Answer, Empty } from '../../parts/states.tsx';
import { WasteBlocks } from './wasteBlocks.tsx';

/**
 * Shows unused resource-hours over several days. A job that runs only at night is counted only for
 * the hours in which it ran.
 */
export function OverDays({ days, resource }: { readonly days: string; readonly resource: string }) {
  const path = `api/waste?${new URLSearchParams({ days, resource }).toString()}`;
  const answer = useLoaded<Waste>(path, { everyMs: 60_000 });
  const unit = resource === 'cpus' ? 'CPU hours' : 'hours of memory';
  return (
    <Answer of={answer} what="Computing the hours">
      {(waste) => (
        <>
          <WasteBlocks
            of={waste}
            resource={resource}
            title={`${amountText(resource, waste.jobs.unused)} ${unit} were allocated and not used`}
          >
            <Empty title="No waste, or no measurements yet">The node agents measure use.</Empty>
          </WasteBlocks>
          <p class="note">
            {waste.source === 'journal'
              ? `From the journal. For all rows, run: mezzo usage --by job --from ${days}d`
              : 'The journal is off or does not answer, so these hours cover only the time since the console started.'}
          </p>
        </>
      )}
    </Answer>
  );
}
