import { formatQuantity } from '../../../../../common/schema/quantity.ts';
import type { Suggestion } from './rightSizing.ts';
import type { ScalingTarget } from './scalingTargets.ts';

/** Says why a suggestion is not lower; undefined if only the measured usage limits it. */
export function noteOf({
  limitedBy,
  memoryEstimateBytes,
  confidence,
  peak,
}: Suggestion): string | undefined {
  const notes = limitedBy.map(targetNote);
  if (peak.isSampled && memoryEstimateBytes !== undefined) {
    notes.push(
      'memory is not lowered, because it is only sampled and a missed peak would kill an instance; to count peaks, upgrade the node agents, and nodes with cgroup v2 to Linux 5.19',
    );
  } else if (memoryEstimateBytes !== undefined) {
    const when =
      confidence === 'High'
        ? 'once the CPU request fits'
        : 'at High confidence, since a missed peak would kill an instance';
    const amount = formatQuantity('mem', memoryEstimateBytes);
    notes.push(
      `${amount} of memory would have been enough so far, but memory is lowered only ${when}`,
    );
  }
  return notes.length === 0 ? undefined : notes.join('; ');
}

function targetNote({ autoscaler, resource, percent, container }: ScalingTarget): string {
  const aim = `HorizontalPodAutoscaler ${autoscaler} aims at ${percent} % of the ${resource === 'cpus' ? 'CPU' : 'memory'} request`;
  return container === undefined
    ? `${aim}, and could add instances at a lower request; to free more, raise its target`
    : `${aim} of container ${container}; single containers are not measured, so this request is not lowered`;
}
