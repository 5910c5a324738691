import { equal, type Resources } from '../../../../common/model/resources.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { liveTaskOf } from '../../capacity/ledger.ts';
import type { World } from '../../runtime/world.ts';
import { ownerKeyOfPod } from '../../tasks/shownJob.ts';
import { guestSeriesOf } from './rules/guestSeries.ts';

interface Size {
  readonly series: string;
  readonly role: string;
  readonly resources: Resources;
  count: number;
}

/** Counts the live guests that belong to a series, by owner, series, role and requests. */
export class GuestSizes {
  readonly #byOwner = new Map<string, readonly Size[]>();

  constructor(pods: World['pods']) {
    pods.track((before, after) => {
      if (after?.guest) this.#count(after, 1);
      if (before?.guest) this.#count(before, -1);
    });
  }

  /**
   * Returns the sizes in the owner's series with the most Pods. In a tie, the key that comes last
   * alphabetically wins, so that workers win over leaders.
   */
  of(owner: string): readonly Size[] {
    const all = this.#byOwner.get(owner) ?? [];
    if (all.length < 2) return all;
    const podsIn = (sizes: readonly Size[]) => sizes.reduce((sum, { count }) => sum + count, 0);
    const [largest] = [...Map.groupBy(all, ({ series }) => series)].sort(
      ([leftKey, left], [rightKey, right]) =>
        podsIn(right) - podsIn(left) || (leftKey < rightKey ? 1 : -1),
    );
    return largest?.[1] ?? [];
  }

  #count(pod: Pod, by: 1 | -1): void {
    const [task, series, owner] = [liveTaskOf(pod), guestSeriesOf(pod)?.key, ownerKeyOfPod(pod)];
    if (task === undefined || series === undefined || owner === undefined) return;
    const [{ role, resources }, sizes] = [task, this.#byOwner.get(owner) ?? []];
    const size = sizes.find(
      (each) => each.series === series && each.role === role && equal(each.resources, resources),
    );
    if (size !== undefined) size.count += by;
    const now = size
      ? sizes.filter(({ count }) => count > 0)
      : [...sizes, { series, role, resources, count: by }];
    if (now.length === 0) this.#byOwner.delete(owner);
    else this.#byOwner.set(owner, now);
  }
}
