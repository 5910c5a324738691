import type { OperatorCluster } from '../../integration/operator/operatorCluster.ts';
import { atMost, equal, type Finding } from '../drill.ts';
import { CONTROLLERS, startController } from './controllers.ts';
import { Scene } from './scene.ts';

/** The times are short, so that reclaim could take the wide gang while it runs. */
const FAIR_SHARE = [
  '--reclaim=FairShare',
  '--reclaim-after-seconds=5',
  '--reclaim-min-run-seconds=15',
];

const NODE = 'mezzo-fake-1';
/** kwok does not start such a Pod on this node, so the drill can play its kubelet. */
const BY_HAND = { 'sim.mezzo.dev/never-starts-on': NODE };

const inState = (state: object) => ({
  containerStatuses: [
    { name: 'main', image: '', imageID: '', ready: false, restartCount: 0, state },
  ],
});

async function wideGang(scene: Scene): Promise<readonly Finding[]> {
  for (let at = 0; at < 110; at += 1)
    await scene.job({ team: 'a', app: 'small', gpus: 4, seconds: 25 + (at % 11) });
  await scene.until(() => scene.bound('small', 'Succeeded').length > 0, 60);
  await scene.gang(6, { team: 'b', app: 'wide', seconds: 40 });
  const wait = await scene.until(() => scene.running('wide').length === 6, 120);
  await scene.until(() => scene.running('small').length === 4, 15);
  const beside = scene.running('small').length;
  await scene.until(() => scene.running('wide').length === 0, 60);
  const back = await scene.until(() => scene.running('small').length >= 14, 30);
  return [
    // Accumulation begins after 30 s, and a small Job runs for up to 35 s.
    atMost('wait of a gang of 6 of 8 nodes beside a backlog', wait, 90, 's'),
    equal('small Jobs that run beside it', beside, 4),
    equal('its members that succeed at the first try', scene.bound('wide', 'Succeeded').length, 6),
    atMost('time until the backlog has its room back', back, 20, 's'),
  ];
}

async function stuckMember(scene: Scene): Promise<readonly Finding[]> {
  const { cluster } = scene.all;
  const spare = ['mezzo-fake-7', 'mezzo-fake-8'];
  const annotations = { ...BY_HAND, 'mezzo.dev/gang-timeout-seconds': '15' };
  scene.faultOf = ({ metadata, spec, status }) =>
    metadata.labels?.['app'] === 'stuck' && spec.nodeName === NODE && !status?.containerStatuses
      ? inState({ waiting: { reason: 'ImagePullBackOff' } })
      : undefined;
  await cluster.kubectl(['cordon', ...spare]);
  await scene.gang(6, { team: 'a', app: 'stuck', seconds: 600, annotations });
  await scene.until(() => scene.running('stuck').length === 5, 30);
  await cluster.kubectl(['uncordon', ...spare]);
  await scene.gang(4, { team: 'a', app: 'next', seconds: 10 });
  const wait = await scene.until(() => scene.running('next').length === 4, 60);
  const retry = await scene.until(() => scene.running('stuck').length === 6, 60);
  const events = await cluster.kubectl([
    'get',
    'events',
    '-n=a',
    '--field-selector=reason=GangIncomplete',
  ]);
  return [
    atMost('wait behind a gang with a stuck member and a time-out of 15 s', wait, 35, 's'),
    equal(
      'node that its events name',
      /member stuck-\S+ on (\S+) is stuck/.exec(events)?.[1],
      NODE,
    ),
    atMost('time until that gang runs on other nodes', retry, 50, 's'),
  ];
}

async function failingNode(scene: Scene): Promise<readonly Finding[]> {
  scene.faultOf = ({ spec, status }) =>
    status?.phase === 'Running' && spec.nodeName === scene.bound('retry')[0]?.spec.nodeName
      ? { phase: 'Failed', ...inState({ terminated: { exitCode: 1, reason: 'Error' } }) }
      : undefined;
  // When the run time is over, kwok lets even a failed Pod succeed.
  await scene.job({ team: 'a', app: 'retry', gpus: 1, seconds: 600 }, { backoffLimit: 6 });
  await scene.until(() => scene.running('retry').some((pod) => !scene.faultOf(pod)), 60);
  const phases = scene.bound('retry').map(({ status }) => status?.phase);
  return [
    equal('tries of a Job whose first node fails every program', phases.join(), 'Failed,Running'),
  ];
}

async function rejectingNode(scene: Scene): Promise<readonly Finding[]> {
  const jobs = 28;
  const message = 'Pod was rejected: Allocate failed due to no healthy devices present';
  scene.faultOf = ({ spec }) =>
    spec.nodeName === NODE
      ? { phase: 'Failed', reason: 'UnexpectedAdmissionError', message }
      : undefined;
  for (let at = 0; at < jobs; at += 1)
    await scene.job({ team: at % 2 ? 'a' : 'b', app: 'once', seconds: 8, annotations: BY_HAND });
  const failed = () => scene.bound('once', 'Failed').length;
  const ended = () => failed() + scene.bound('once', 'Succeeded').length;
  await scene.until(() => ended() === jobs, 90);
  return [
    equal('Jobs without retries that end beside a node that rejects every Pod', ended(), jobs),
    atMost('those of them that fail', failed(), 5),
  ];
}

/** The last case leaves its node closed. */
const CASES = {
  'a gang of three quarters of the cluster': wideGang,
  'a stuck member': stuckMember,
  'a node that fails every program': failingNode,
  'a node that rejects every Pod': rejectingNode,
};

/** Assumes: nine empty nodes of 8 GPUs, and the teams a and b. */
export async function playHardCases(
  all: OperatorCluster,
  say: (line: string) => void,
): Promise<readonly Finding[]> {
  await all.cluster.kubectl(['delete', 'node', 'mezzo-fake-9']);
  await all.startOperator('operator', [...FAIR_SHARE, '--gangs-of=JobSet', '--lease-seconds=60']);
  const findings: Finding[] = [];
  const [jobSet] = CONTROLLERS;
  const controller = await startController(all.cluster, jobSet, '');
  try {
    for (const [title, play] of Object.entries(CASES)) {
      say(title);
      const scene = new Scene(all);
      const own = await play(scene);
      if (!own.every(({ isRight }) => isRight))
        say(await all.cluster.kubectl(['get', 'podsets', '-A', '-o', 'wide']));
      findings.push(...own);
      await scene.clear();
    }
  } finally {
    await controller.stop();
  }
  return findings;
}
