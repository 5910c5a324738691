import type { Rng } from '../../../common/ports/rng.ts';
import { StoryAuthor } from '../storyAuthor.ts';

/** The step that follows its parents with `until: Ended`. */
export const CLEAN_UP = 'tidy';
export const ROOT = 'extract';
export const INNER_STEPS = ['orders', 'stock', 'publish'];
export const STEPS = [ROOT, ...INNER_STEPS, CLEAN_UP];

/** The parents of each step. */
export type Graph = { readonly [step: string]: readonly string[] };

export interface Move {
  readonly action: 'run' | 'stop' | 'delete' | 'retry' | 'succeed' | 'suspend';
  /** The next move follows after this time. Without it the pipeline comes to rest, and is judged. */
  readonly seconds: number | undefined;
  /** The leader is killed after this many of its writes to jobs and Pods. */
  readonly killAfterWrites: number | undefined;
}

export interface Story {
  readonly trigger: 'apply' | 'onDemand' | 'schedule';
  readonly graph: Graph;
  /** The steps whose jobs are deleted as soon as the operator allows it. */
  readonly shortLived: readonly string[];
  readonly moves: readonly Move[];
  /** The share of the operator's writes that fail after a move. */
  readonly failureRate: number;
}

export const drawStory = (rng: Rng): Story => new Author(rng).story();

class Author extends StoryAuthor {
  story(): Story {
    const trigger = this.pick(['apply', 'apply', 'onDemand', 'onDemand', 'schedule']);
    const graph = {
      [CLEAN_UP]: this.pick([['publish'], ['publish'], ['orders'], ['orders', 'stock'], [ROOT]]),
      publish: ['orders', 'stock'],
      orders: [ROOT],
      stock: [ROOT],
      [ROOT]: [],
    };
    const ofCron = trigger === 'apply' ? [] : (['run', 'run', 'run', 'suspend'] as const);
    const later = this.some([2, 3, 5], () =>
      this.#move(this.pick(['stop', 'delete', 'retry', 'retry', 'retry', 'succeed', ...ofCron])),
    );
    return {
      trigger,
      graph,
      shortLived: Object.keys(graph).filter(() => this.chance(0.25)),
      moves: [this.#move('run'), ...later],
      failureRate: this.pick([0, 0.05, 0.15]),
    };
  }

  #move(action: Move['action']): Move {
    return {
      action,
      seconds: this.pick([1, 4, 8, 14, undefined, undefined]),
      killAfterWrites: this.chance(0.25) ? 1 + this.rng.int(20) : undefined,
    };
  }
}
