import { countOccurrences, type SourceEdit } from '../simulation/planted/replaceOnLoad.ts';
import type { Verdict } from './judgeLoad.ts';
import type { LoadName } from './measurement.ts';

/** A loop that changes no behaviour, and that the guard must notice. */
export interface PlantedLoop extends SourceEdit {
  readonly name: string;
  readonly load: LoadName;
  /** The function that the guard must name. */
  readonly inFunction: string;
}

const before = (text: string, loop: string) => ({ text, replacement: `${loop}\n${text}` });

/** Each is the cheapest loop of its kind: it takes one step per item. */
export const PLANTED_LOOPS: readonly PlantedLoop[] = [
  {
    name: 'a loop over all Quotas for each ended task',
    load: 'replacement',
    file: 'scheduler/holds/replacements.ts',
    inFunction: 'Replacements',
    ...before(
      'if (mayBeginOrComplete(event))',
      `if (event.kind === 'modified' && hasEnded(event.object) && !hasEnded(event.previous))
        for (const quota of this.#sources.world.quotas.list()) void quota.spec.role;`,
    ),
  },
  {
    name: 'a loop over all holds in ACCEPT',
    load: 'offers',
    file: 'offers/admittedFit.ts',
    inFunction: 'overdrawn',
    ...before(
      'const [first] = offers;',
      'for (const hold of [...this.#parts.agentCache.holds.values()].flat()) void hold.role;',
    ),
  },
];

export function whyNotPlantable(loop: PlantedLoop): string | undefined {
  const count = countOccurrences(loop);
  if (count === 1) return undefined;
  return `"${loop.text}" must occur once in operator/src/${loop.file}, but occurs ${count} times: edit test/cost/plantedLoops.ts, so that it plants ${loop.name} in the present code`;
}

/** True if the guard fails and names the loop's function. A broken load is no catch. */
export const isCaught = ({ file, inFunction }: PlantedLoop, verdict: Verdict): boolean =>
  'grown' in verdict &&
  verdict.grown.some(({ key }) => key === `operator/src/${file} ${inFunction}`);
