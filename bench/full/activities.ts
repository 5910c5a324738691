import type { Profiler } from 'node:inspector';

/** A sample counts for the outermost function on its stack whose source file matches a row. */
const ACTIVITIES = {
  // The views run in slices, so their callers are not on the stack. Most are those of scrapes.
  scrape: /views\/(metrics|gatherViews|gatherHealth)|prom-client\/lib\/registry/,
  quotaRefresh: /platform\/role\//,
  preemptionPass: /scheduler\/(passes|obstacles)\//,
  whatIf: /whatIf/,
  allocation: /offers\/cyclePacer/,
  placement: /scheduler\/queue\//,
  jobs: /src\/jobs\//,
  guests: /src\/guests\//,
  frameworks: /\/mesos\//,
  agents: /platform\/agent\//,
  usageReports: /routes\/agent/,
  feed: /\/feed\//,
  journal: /src\/journal\//,
  kubeClient: /common\/kube\/|runtime\/guardedApi/,
  garbageCollection: /^\(garbage collector\)/,
} as const;

type Activity = keyof typeof ACTIVITIES | 'other';
const NAMES = Object.keys(ACTIVITIES) as (keyof typeof ACTIVITIES)[];

/** Replaces the bundle's URL in each frame by the source file that the bundler's comments name. */
export function withSourceFiles(profile: Profiler.Profile, bundle: string): Profiler.Profile {
  let file = '';
  const files = bundle
    .split('\n')
    .map((line) => (file = /^\/\/ (\S+\.[cm]?[jt]s)$/.exec(line)?.[1] ?? file));
  const nodes = profile.nodes.map(({ callFrame, ...node }) => {
    const url = callFrame.url.endsWith('/operator.mjs') ? files[callFrame.lineNumber] : undefined;
    return { ...node, callFrame: { ...callFrame, url: url ?? callFrame.url } };
  });
  return { ...profile, nodes };
}

/** Divides the processor time of the main thread among the activities, by their samples. */
export function timeByActivity(
  { nodes }: Profiler.Profile,
  threadMs: number,
): ReadonlyMap<Activity, number> {
  const inherited = new Map<number, Activity | undefined>();
  const samples = new Map<Activity, number>();
  let total = 0;
  // A profile lists each caller before the functions that it calls.
  for (const { id, callFrame, children = [], hitCount = 0 } of nodes) {
    const place = callFrame.url || callFrame.functionName;
    if (place === '(idle)') continue;
    const activity = inherited.get(id) ?? NAMES.find((name) => ACTIVITIES[name].test(place));
    for (const child of children) inherited.set(child, activity);
    samples.set(activity ?? 'other', (samples.get(activity ?? 'other') ?? 0) + hitCount);
    total += hitCount;
  }
  const largestFirst = [...samples].sort(([, left], [, right]) => right - left);
  return new Map(largestFirst.map(([name, count]) => [name, (threadMs * count) / total]));
}
