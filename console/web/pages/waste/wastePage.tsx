import { decideWaste } from '../../../decideWaste.ts';
import { amountText } from '../../../words/amounts.ts';
import { countText } from '../../../words/numbers.ts';
import { useRows } from '../../data/live.ts';
import { Chip } from '../../parts/filterBar.tsx';
import { Block, Head } from '../../parts/layout.tsx';
import { LoadingRows } from '../../parts/loadingRows.tsx';
import { Partly } from '../../parts/partly.tsx';
import { ResourceChips } from '../../parts/resourceChips.tsx';
import { Empty } from '../../parts/states.tsx';
import { inQuery } from '../../route/navigation.ts';
import { heldNow } from './heldNow.ts';
import { OfferedUnused } from './offeredUnused.tsx';
import { OverDays } from './overDays.tsx';
import { ReservedUnused } from './reservedUnused.tsx';
import { strandedCpu } from './strandedCpu.ts';
import { WasteBlocks } from './wasteBlocks.tsx';

const Stranded = () => {
  const { agents: count, cpus, median } = strandedCpu(useRows('agents')?.values() ?? []);
  return count === 0 ? null : (
    <Block title={`${amountText('cpus', cpus)} CPU are free on nodes without enough memory`}>
      <p class="note">
        {countText(count, 'node has', 'nodes have')} less than {amountText('mem', median)} memory
        left, which the median task needs. Smaller tasks or more memory per CPU would help.
      </p>
    </Block>
  );
};

/** Resources that could be freed now. */
function Now({ resource }: { readonly resource: string }) {
  const jobs = useRows('jobs');
  const roles = useRows('roles');
  if (jobs === undefined || roles === undefined) return <LoadingRows what="Loading jobs" />;
  const waste = {
    jobs: decideWaste(heldNow(jobs, resource)),
    roles: decideWaste(heldNow(roles, resource).filter(({ name }) => !name.includes('/'))),
  };
  const what = resource === 'cpus' ? 'CPU' : 'memory';
  return (
    <WasteBlocks
      of={waste}
      resource={resource}
      title={`${amountText(resource, waste.jobs.unused)} ${what} would be free if jobs requested only what they use`}
    >
      <Empty title="No waste, or no measurements yet">
        The node agents measure use; the first figures come a minute after a task starts.
      </Empty>
    </WasteBlocks>
  );
}

const DAYS = [
  ['', 'Now'],
  ['1', 'Last day'],
  ['7', 'Last week'],
] as const;

export function WastePage() {
  const resource = inQuery('resource', 'cpus');
  const days = inQuery('days');
  return (
    <>
      <Head title="Waste" about="allocated and not used">
        <ResourceChips label="Resource" of={['cpus', 'mem']} />
        <nav class="chips second" aria-label="Time">
          {DAYS.map(([value, text]) => (
            <Chip key={value} name="days" value={value} usual="">
              {text}
            </Chip>
          ))}
        </nav>
      </Head>
      <Partly table="jobs" />
      {days === '' ? <Now resource={resource} /> : <OverDays days={days} resource={resource} />}
      <ReservedUnused resource={resource} />
      <OfferedUnused resource={resource} />
      {resource === 'cpus' ? <Stranded /> : null}
    </>
  );
}
