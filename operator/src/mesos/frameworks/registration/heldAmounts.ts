import type { FrameworkId } from '../../../../../common/model/ids.ts';
import { add, type Resources, sumOf } from '../../../../../common/model/resources.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { CacheEvent } from '../../../runtime/cache.ts';
import { taskViewOf } from '../../../tasks/taskView.ts';

/** Resources of each framework's live tasks, including revocable ones. */
export class HeldAmounts {
  readonly #byFramework = new Map<FrameworkId, Map<string, Resources>>();

  observe({ kind, object: pod }: Pick<CacheEvent<Pod>, 'kind' | 'object'>, id: FrameworkId): void {
    const view = taskViewOf(pod);
    const held = this.#byFramework.get(id) ?? new Map<string, Resources>();
    if (kind === 'deleted' || view.terminal) held.delete(view.key);
    else held.set(view.key, add(view.resources, view.revocable));
    if (held.size === 0) this.#byFramework.delete(id);
    else this.#byFramework.set(id, held);
  }

  of(id: FrameworkId): Resources {
    return sumOf(this.#byFramework.get(id)?.values() ?? []);
  }
}
