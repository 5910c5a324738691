import type { TaskGroup } from '../../../common/model/job.ts';
import { add, NO_RESOURCES, type Resources, shortfall } from '../../../common/model/resources.ts';
import { pathAndAncestors } from '../../../common/model/rolePaths.ts';
import { type RoleConsumption, wouldExceed } from '../allocator/quotaCheck.ts';
import { type KeptRoom, withKeptRoom } from './keptRoom.ts';

type Needs = Pick<TaskGroup, 'jobUid' | 'role' | 'resources'>;

/**
 * Checks starting tasks against the quota headroom that updates set aside, and counts them as
 * consumed.
 */
export class KeptRoomMeter {
  readonly #consumption: RoleConsumption;
  readonly #consumed: Map<string, Resources>;
  #kept: readonly KeptRoom[];

  constructor(consumption: RoleConsumption, kept: readonly KeptRoom[]) {
    this.#consumption = consumption;
    this.#consumed = new Map(consumption.consumed);
    this.#kept = kept;
  }

  /**
   * Returns true if the task would use headroom set aside for another job. It does not check the
   * limits: the allocator does that, because it knows which capacity is held for this task.
   */
  isKept({ jobUid, role, resources }: Needs): boolean {
    const tree = { ...this.#consumption, consumed: this.#consumed };
    const exceeds = (of: RoleConsumption): boolean => wouldExceed(of, role, resources) !== null;
    return exceeds(withKeptRoom(tree, this.#kept, jobUid)) && !exceeds(tree);
  }

  take({ jobUid, role, resources }: Needs): void {
    for (const path of pathAndAncestors(role))
      this.#consumed.set(path, add(this.#consumed.get(path) ?? NO_RESOURCES, resources));
    this.#kept = this.#kept.map((room) =>
      room.jobUid === jobUid ? { ...room, resources: shortfall(room.resources, resources) } : room,
    );
  }
}
