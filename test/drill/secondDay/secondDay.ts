import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { clusterDir } from '../../../local-cluster/support/paths.ts';
import { endCluster } from '../../../local-cluster/up/endCluster.ts';
import { CLUSTER } from '../commonNotes.ts';
import { atMost, type Drill, equal, type Finding, JOURNAL_AWAY, none } from '../drill.ts';
import { GuideShell } from '../guideShell.ts';
import { checkout, follow, planned, readersEnvironment, startCluster } from '../guides.ts';
import { operatorLogs } from '../operatorLogs.ts';
import { Outages } from './outages.ts';
import { RESTART_SECONDS, SCENES, type Scene, SERVICES } from './scenes.ts';

const PAGE = 'docs/guide/first-hour.md';
const SHOW_STATE = [
  'kubectl get pods -A -o custom-columns=:.metadata.name,:.status.phase,:.spec.nodeName',
  'kubectl get podsets -A -o custom-columns=:.metadata.name,:.status.pending.summary',
].join('; ');

export const secondDay: Drill = {
  judges:
    'after the first hour, the full cluster has rollouts, drains, a new team, a CronJob and an upgrade: every service stays up',
  async run(say) {
    const env = await readersEnvironment(say);
    await endCluster(clusterDir(CLUSTER));
    operatorLogs.watch(clusterDir(CLUSTER));
    await startCluster('cluster', say);
    const shell = new GuideShell(await checkout(), env);
    const outages = new Outages();
    const firstHour = planned()
      .flatMap(({ readings }) => readings)
      .flatMap(({ page, steps }) => (page === PAGE ? steps : []))
      .filter(({ section }) => section !== 'Back out');
    say(PAGE);
    const findings = [
      none(`commands of ${PAGE} that fail`, await follow(shell, PAGE, firstHour, say)),
    ];
    const watches = ['deployments', 'statefulsets'].map((kind) => watchReady(kind, env, outages));
    for (const scene of SCENES) {
      outages.scene = scene.name;
      findings.push(await play(shell, scene, say));
    }
    const ended = watches.filter(({ exitCode }) => exitCode !== null);
    for (const watch of watches) watch.kill();
    shell.close();
    return [
      ...findings,
      ...SERVICES.map((service) => judgeService(outages, service)),
      equal('watches that ended early', ended.length, 0),
    ];
  },
  // The journal's volume is on one of the drained nodes.
  allowedErrors: [JOURNAL_AWAY],
  clean: () => endCluster(clusterDir(CLUSTER)),
};

function watchReady(kind: string, env: NodeJS.ProcessEnv, outages: Outages) {
  const format = '{.metadata.namespace}/{.metadata.name} {.status.readyReplicas}{"\\n"}';
  const watch = spawn('kubectl', ['get', kind, '-A', '--watch', `-o=jsonpath=${format}`], { env });
  createInterface(watch.stdout).on('line', (line) => {
    const [service = '', ready = ''] = line.split(' ');
    outages.note(service, Number(ready), performance.now());
  });
  return watch;
}

async function play(
  shell: GuideShell,
  { name, commands }: Scene,
  say: (line: string) => void,
): Promise<Finding> {
  say(name);
  const startMs = performance.now();
  const { code, output } = await shell.run(commands.join(' && '));
  const seen = `${code === 0 ? 'ends' : 'fails'} after ${Math.round((performance.now() - startMs) / 1000)} s`;
  if (code !== 0)
    say([...output.split('\n').slice(-5), (await shell.run(SHOW_STATE)).output].join('\n'));
  return { what: name, seen, right: 'ends', isRight: code === 0 };
}

function judgeService(outages: Outages, service: string): Finding {
  const what = `longest time of ${service} at 0`;
  const { seconds, scene } = outages.longestOf(service, performance.now()) ?? {};
  if (seconds === undefined) return equal(what, 'never ready', 'ready');
  return atMost(scene ? `${what} (${scene})` : what, seconds, RESTART_SECONDS, 's');
}
