/**
 * The slowest test files. Jest cannot order them by itself: it knows a file's duration only from an
 * earlier run in the same clone, and otherwise uses the file's size.
 */
const LONGEST = [
  'e2e/chart',
  'e2e/localCluster',
  'e2e/frameworks',
  'e2e/upgrade',
  'e2e/jobs',
  'e2e/chartDockerfile',
  'e2e/oldestVersion',
  'cli/command',
  'cli/doctor',
  'cli/askOperator',
  'chart/tenant',
  'conformance/tasks',
  'conformance/offers',
  'conformance/connection',
  'operator/jobs',
  'operator/kubeScheduler',
  'operator/crash',
  'chart/apiServer',
  'chart/uninstall',
];

interface TestFile {
  readonly path: string;
}

const rankOf = ({ path }: TestFile): number => {
  const rank = LONGEST.findIndex((name) => path.endsWith(`/${name}.test.ts`));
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
