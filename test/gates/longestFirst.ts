import { basename } from 'node:path';

/** Jest itself knows only how long a file took in an earlier run of the same clone, else how large it is. */
const LONGEST = ['chart', 'localCluster', 'frameworks', 'jobs', 'oldestVersion'];

interface TestFile {
  readonly path: string;
}

const rankOf = ({ path }: TestFile): number => {
  const rank = LONGEST.indexOf(basename(path, '.test.ts'));
  return rank === -1 ? LONGEST.length : rank;
};

/** The order of files on real clusters: a long one that starts last would end alone. */
// oxlint-disable-next-line import/no-default-export -- jest reads sequencers so
export default class LongestFirst {
  sort<T extends TestFile>(tests: Iterable<T>): readonly T[] {
    return [...tests].toSorted((left, right) => rankOf(left) - rankOf(right));
  }
  /** Jest asks for it after each run. */
  cacheResults(): void {}
}
