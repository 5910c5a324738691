import { useEffect, useRef } from 'preact/hooks';
import type { Resources } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import type { PodUsage } from '../../../wire.ts';
import { partText } from '../../../words/amounts.ts';
import { useLoaded } from '../../data/loaded.ts';
import type { TaskRow } from '../../data/taskList.ts';
import { Bar } from '../../parts/bar.tsx';
import { Fact } from '../../parts/layout.tsx';
import { Spark } from '../../parts/spark.tsx';

const MEASURED = [
  ['cpus', 'CPU used'],
  ['mem', 'Memory used'],
] as const;
const EVERY_MS = 10_000;
/** Maximum number of samples: one hour's worth. */
const MAX_SAMPLES = 360;

/** Collects samples while the page is open, because no history is stored for individual tasks. */
function useMeasured(data: PodUsage | undefined): readonly Resources[] {
  const measured = useRef<readonly Resources[]>([]);
  useEffect(() => {
    if (data?.used !== undefined)
      measured.current = [...measured.current, parseResources(data.used)].slice(-MAX_SAMPLES);
  }, [data]);
  return measured.current;
}

/**
 * Shows a task's usage next to its allocation. Hidden unless the task is running and has
 * measurements.
 */
export function UsedFacts(props: {
  readonly row: TaskRow;
  /** UID of the task's Pod. */
  readonly uid: string | undefined;
}) {
  const { row, uid } = props;
  const isRunning = row.started !== undefined && row.ended === undefined;
  const path = uid === undefined || !isRunning ? undefined : `api/usage?pod=${uid}`;
  const { data } = useLoaded<PodUsage>(path, { everyMs: EVERY_MS });
  const before = useMeasured(data);
  if (data?.used === undefined) return null;
  const amounts = parseResources(data.used);
  return (
    <>
      {MEASURED.map(([resource, name]) => {
        const held = (row.resources[resource] ?? 0) + (row.revocable[resource] ?? 0);
        const amount = amounts[resource] ?? 0;
        const used = before.map((sample) => sample[resource] ?? 0);
        return held === 0 ? null : (
          <Fact key={resource} name={name}>
            {partText(resource, amount, held)}
            <Bar resource={resource} total={held} allocated={held} used={amount} />
            {used.length < 2 ? null : (
              <Spark history={{ series: { used, allocated: used.map(() => held) } }} most={held} />
            )}
          </Fact>
        );
      })}
    </>
  );
}
