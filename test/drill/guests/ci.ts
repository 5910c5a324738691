import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { between, equal, type Finding, none } from '../drill.ts';
import { buildbotImage } from './buildbotImage.ts';
import { type ExampleRun, exampleDrill, exampleFile } from './exampleDrill.ts';
import {
  everSeen,
  heldCpuMillis,
  inNamespace,
  integrate,
  isEvicted,
  isGated,
  isHolding,
  isRunning,
  type PodFilter,
  podNames,
} from './podHistory.ts';

/** The namespaces of the teams with the weights 3 and 1. */
const [PRODUCT, TOOLS] = ['ci-product', 'ci-tools'];
const TEAMS = [PRODUCT, TOOLS];
const BUILDS_PER_TEAM = 24;
const BUILDS_THAT_FIT = 8;

const SEND_CHANGE = 'buildbot sendchange --master 127.0.0.1:9999 --auth change:changepw --who me';
const COUNT_BUILDS = `import sqlite3
row = sqlite3.connect("state.sqlite").execute("select total(results = 0), count(*) from builds")
print("%d of %d" % row.fetchone(), end="")`;
/** Under these settings Mezzo would evict the first team's builds immediately, if it could. */
const RECLAIM = JSON.stringify({
  apiVersion: 'mezzo.dev/v1alpha1',
  kind: 'Role',
  metadata: { name: 'ci' },
  spec: { path: 'ci', sharing: { reclaim: 'FairShare', afterSeconds: 0, minRunSeconds: 0 } },
});

const isBuild: PodFilter = ({ metadata }) => metadata.name.startsWith('buildbot-worker-');

export const ci = exampleDrill({
  image: buildbotImage,
  async play(run) {
    const { kubectl, until, history } = run;
    await kubectl(['apply', exampleFile('ci/roles.yaml'), '--filename=-'], RECLAIM);
    for (const team of TEAMS) await kubectl(['-n', team, 'apply', exampleFile('ci/buildbot.yaml')]);
    await until(
      'both masters are ready',
      (pods) =>
        pods.filter(({ status }) => status?.containerStatuses?.[0]?.ready === true).length === 2,
    );
    await inMaster(run, TOOLS, SEND_CHANGE.split(' '));
    await until(
      `builds of ${TOOLS} fill the cluster`,
      (pods) => pods.filter(isBuild).filter(isRunning).length === BUILDS_THAT_FIT,
    );
    await inMaster(run, PRODUCT, SEND_CHANGE.split(' '));
    await until(`builds of ${PRODUCT} run`, (pods) =>
      pods.filter(inNamespace(PRODUCT)).filter(isBuild).some(isRunning),
    );
    const findings: Finding[] = [];
    for (const team of TEAMS) findings.push(...(await awaitBuilds(run, team)));
    return [
      ...findings,
      judgeShares(run),
      none('evicted Pods', podNames(everSeen(history, isEvicted))),
    ];
  },
});

const inMaster = ({ kubectl }: ExampleRun, team: string, command: readonly string[]) =>
  kubectl(['-n', team, 'exec', 'deployment/master', '--', ...command]);

async function awaitBuilds(run: ExampleRun, team: string): Promise<readonly Finding[]> {
  const isOwn: PodFilter = (pod) => inNamespace(team)(pod) && isBuild(pod);
  await run.until(`${team} has no build Pod left`, (pods) => !pods.some(isOwn));
  const succeeded = await inMaster(run, team, ['python3', '-c', COUNT_BUILDS]);
  return [
    equal(`${team}: builds that succeeded`, succeeded, `${BUILDS_PER_TEAM} of ${BUILDS_PER_TEAM}`),
    equal(`${team}: build Pods`, everSeen(run.history, isOwn).length, BUILDS_PER_TEAM),
  ];
}

/**
 * Compares the CPU that the teams held while both had waiting Pods. It starts when the builds have
 * ended that the first team started alone, since those are not evicted.
 */
function judgeShares({ history, say }: ExampleRun): Finding {
  const bothWait = (pods: readonly Pod[]): boolean =>
    TEAMS.every((team) => pods.filter(inNamespace(team)).filter(isBuild).some(isGated));
  const holders = (pods: readonly Pod[]) =>
    pods
      .filter(isBuild)
      .filter(isHolding)
      .map(({ metadata }) => metadata.uid);
  const early = new Set(holders(history.find(({ pods }) => bothWait(pods))?.pods ?? []));
  const counts = (pods: readonly Pod[]): boolean =>
    bothWait(pods) && !holders(pods).some((uid) => early.has(uid));
  const seconds = integrate(history, (pods) => Number(counts(pods)));
  const meanMillis = (team: string): number =>
    Math.round(
      integrate(history, (pods) =>
        counts(pods) ? heldCpuMillis(pods.filter(inNamespace(team))) : 0,
      ) / seconds,
    );
  const [product, tools] = [meanMillis(PRODUCT), meanMillis(TOOLS)];
  say(
    `both teams waited for ${Math.round(seconds)} s; on average ${PRODUCT} held ${product}m, and ${TOOLS} ${tools}m`,
  );
  // With the masters, 6 builds to 2 are 2.8. The next divisions, 5 to 3 and 7 to 1, are 1.6 and 5.9.
  return between('ratio of their CPU, at weights 3 : 1', product / tools, 2.5, 3.5);
}
