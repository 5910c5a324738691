import { basename } from 'node:path';

/**
 * The slowest test files. Jest cannot order them by itself: it knows a file's duration only from an
 * earlier run in the same clone, and otherwise uses the file's size.
 */
const LONGEST = ['chart', 'localCluster', 'frameworks', 'jobs', 'oldestVersion'];

interface TestFile {
  readonly path: string;
}

const rankOf = ({ path }: TestFile): number => {
  const rank = LONGEST.indexOf(basename(path, '.test.ts'));
  return rank === -1 ? LONGEST.length : rank;
};

/**
 * Starts the slowest real-cluster test files first, so that none is left running alone at the end.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads sequencers so
export default class LongestFirst {
  sort<T extends TestFile>(tests: Iterable<T>): readonly T[] {
    return [...tests].toSorted((left, right) => rankOf(left) - rankOf(right));
  }
  /** Jest calls this after each run. */
  cacheResults(): void {}
}
