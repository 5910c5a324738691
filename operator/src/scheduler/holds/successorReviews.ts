import type { AllocationState } from '../../offers/allocationState.ts';
import type { World } from '../../runtime/world.ts';
import { agentOfPod } from '../../tasks/agentOfPod.ts';
import type { Workload } from '../workload.ts';
import type { HoldRequest } from './holdBook.ts';
import type { Replacement } from './replacements.ts';

/** The hold that a replacement requests, and the inputs of that decision that have no event. */
export interface SuccessorReview {
  readonly request: HoldRequest | undefined;
  readonly workload: Workload | undefined;
  /** The monotonic time at which the next time limit of the replacement ends. */
  readonly untilMs: number;
}

interface Sources {
  readonly world: Pick<World, 'pods' | 'nodes' | 'quotas'>;
  readonly allocation: () => Pick<AllocationState, 'lastFigures' | 'followAgents'>;
}

/**
 * Keeps the review of each replacement until one of its two agents changes, so that a step of one
 * update does not decide the holds of the other updates again.
 */
export class SuccessorReviews {
  readonly #sources: Sources;
  #reviews = new WeakMap<Replacement, SuccessorReview>();
  /** An agent's entry ends with its next change, at the latest when the old Pod is removed. */
  readonly #onAgent = new Map<string | undefined, Set<Replacement>>();
  #isFollowing = false;

  constructor(sources: Sources) {
    this.#sources = sources;
  }

  /** Returns the last review, unless one of its inputs has changed. */
  current(replacement: Replacement, workload: Workload | undefined, nowMs: number) {
    const review = this.#reviews.get(replacement);
    return review && review.workload === workload && nowMs < review.untilMs ? review : undefined;
  }

  keep(replacement: Replacement, review: SuccessorReview): void {
    const agents = [replacement.old.agent, replacement.successor.agent];
    // The changes of an agent are reported only once the allocator has read it.
    if (agents.some((agent) => !this.#sources.allocation().lastFigures(agent))) return;
    if (!this.#isFollowing) this.#follow();
    this.#reviews.set(replacement, review);
    for (const agent of agents)
      this.#onAgent.set(agent, (this.#onAgent.get(agent) ?? new Set()).add(replacement));
  }

  drop(replacement: Replacement): void {
    this.#reviews.delete(replacement);
  }

  clear(): void {
    this.#reviews = new WeakMap();
  }

  #follow(): void {
    const { world, allocation } = this.#sources;
    this.#isFollowing = true;
    allocation().followAgents((agent) => this.#dropOn(agent));
    world.nodes.track((before, after) => this.#dropOn((after ?? before)?.metadata.name));
    world.pods.track((before) => this.#dropOn(before && agentOfPod(before)));
    world.quotas.track((before, after) => {
      if (before === undefined || after === undefined) this.clear();
    });
  }

  #dropOn(agent: string | undefined): void {
    for (const replacement of this.#onAgent.get(agent) ?? []) this.drop(replacement);
    this.#onAgent.delete(agent);
  }
}
