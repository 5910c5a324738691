import { EARLIER_RELEASES } from '../../../cli/src/earlierReleases.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { EVENTS } from '../../../common/schema/kubeKinds.ts';
import { programVersion } from '../../../common/system/programVersion.ts';
import { MEZZO_IMAGE } from '../../../images/build.ts';
import { addressIn } from '../../../local-cluster/nodes/addressPlan.ts';
import { ExecError } from '../../../local-cluster/support/exec.ts';
import { RELEASES } from '../../compat/release.ts';
import { CHART, type ChartCluster, NAMESPACE, RELEASE } from '../../e2e/chart/cluster.ts';
import { runMezzo } from '../../support/mezzoCommand.ts';
import { hasImage, type Note, whyItWaits } from './judgePods.ts';
import { LEASE_SECONDS } from './judgeUpgrade.ts';
import { WAITING_ROLES } from './load.ts';
import { isOperator, OPERATOR, type Stage } from './stage.ts';

// What an administrator does, with the commands of docs/guide/upgrade.md.

export const GATES = ['policy', 'webhook'] as const;
export type Gate = (typeof GATES)[number];

export const FORMER_RELEASE = RELEASES.at(-1) ?? RELEASES[0];
const FORMER = EARLIER_RELEASES.find(({ commit }) => commit === FORMER_RELEASE)?.version ?? '';
export const CURRENT = programVersion();

const MISSING_TAG = 'missing';
export const imageOf = (tag: string): string => `${MEZZO_IMAGE.repository}:${tag}`;

const TIMEOUT = '--timeout=3m';

export interface Run {
  readonly stage: Stage;
  readonly gate: Gate;
  readonly say: (line: string) => void;
}

export interface Step {
  readonly name: string;
  /** The tag of the leader's image afterwards. */
  readonly leader: string;
  /** Errors: rejects if a command fails, or if the rollout does not behave as the guide says. */
  readonly play: (run: Run) => Promise<void>;
}

/** What the administrator's `mezzo.yaml` has besides the values of any test cluster. */
export const valuesOf = ({ serviceCidr }: ChartCluster, gate: Gate): readonly string[] => [
  `--set=guests.gate=${gate}`,
  '--set=journal.store.enabled=true,journal.store.size=1Gi',
  `--set=journal.store.clusterIP=${addressIn(serviceCidr, 201)}`,
];

async function helm({ stage }: Run, verb: string, ...args: readonly string[]): Promise<void> {
  const result = await stage.cluster.tryHelm(
    'helm',
    verb,
    `--namespace=${NAMESPACE}`,
    TIMEOUT,
    ...args,
  );
  if (result.code !== 0) throw new ExecError(`helm ${verb}`, result);
}

const rollout = ({ stage }: Run, verb: string, ...flags: readonly string[]): Promise<string> =>
  stage.cluster.kubectl(['-n', NAMESPACE, 'rollout', verb, `deployment/${OPERATOR}`, ...flags]);

const mezzo = ({ stage }: Run, ...args: readonly string[]): Promise<string> =>
  runMezzo(stage.cluster.kubeconfigPath, args);

function helmUpgrade(run: Run, replicas: number, ...flags: readonly string[]): Promise<void> {
  const { cluster } = run.stage;
  const values = [...cluster.values, ...valuesOf(cluster, run.gate)];
  const command = [RELEASE, CHART, ...values, `--set=operator.replicas=${replicas}`];
  return helm(run, 'upgrade', ...command, ...flags);
}

async function upgrade(run: Run, replicas: number): Promise<void> {
  await helmUpgrade(run, replicas, '--wait');
  await rollout(run, 'status', TIMEOUT);
}

/** The step of docs/reference/early-releases.md for a full cluster, and the upgrade. */
async function upgradeLeaderFirst(run: Run): Promise<void> {
  const holder = run.stage.leases.at(-1)?.holderIdentity ?? '';
  const leader = holder.slice(0, holder.lastIndexOf('_'));
  const cost = 'controller.kubernetes.io/pod-deletion-cost=-1';
  await run.stage.cluster.kubectl(['-n', NAMESPACE, 'annotate', 'pod', leader, cost]);
  await upgrade(run, 2);
}

/** From 0.5.0 the chart tries the image first, and Helm then changes nothing. */
async function failToUpgrade(run: Run): Promise<void> {
  const flags = [`--set=image.tag=${MISSING_TAG}`, '--timeout=20s'];
  const refusal = await helmUpgrade(run, 2, ...flags).then(() => 'no error', String);
  if (!refusal.includes('pre-upgrade hooks failed')) throw new Error(`helm upgrade: ${refusal}`);
  run.say('Helm refuses: pre-upgrade hooks failed');
}

async function rollBack(run: Run): Promise<void> {
  await helm(run, 'rollback', RELEASE, '--wait');
  await rollout(run, 'status', TIMEOUT);
}

/** Work always waits here, so the check cannot know what the former release would evict for it. */
async function rollBackToFormer(run: Run): Promise<void> {
  const setPreemption = (preemption: object | null) => {
    const patch = `--patch=${JSON.stringify({ spec: { preemption } })}`;
    return run.stage.cluster.kubectl(['patch', 'mrole', ...WAITING_ROLES, '--type=merge', patch]);
  };
  // This is the check's remedy.
  await setPreemption({ enabled: false });
  try {
    await mezzo(run, 'check-rollback', FORMER);
  } finally {
    await rollBack(run);
    await setPreemption(null);
  }
}

/** Leaves out `--wait`, which could only run into its timeout. */
async function upgradeToMissingImage(run: Run, replicas: number): Promise<void> {
  const { stage, say } = run;
  await helmUpgrade(run, replicas, `--set=image.tag=${MISSING_TAG}`);
  await stage.until('a new operator that names its image as the problem', async () => {
    const { items } = await stage.api.list<KubeObject & Note>(EVENTS, { namespace: NAMESPACE });
    const why = whyItWaits(stage.pods.filter(isOperator), items, imageOf(MISSING_TAG));
    if (why !== undefined) say(`the new operator waits: ${why}`);
    return why !== undefined;
  });
  // Two leases are long enough for an operator that stops now to be missed.
  const hasEnded = await rollout(run, 'status', `--timeout=${2 * LEASE_SECONDS}s`).then(
    () => true,
    (error: unknown) => {
      if (String(error).includes('timed out waiting')) return false;
      throw error;
    },
  );
  if (hasEnded) throw new Error('kubectl rollout status reports success');
  if (!stage.pods.filter(isOperator).some(hasImage(imageOf(MISSING_TAG))))
    throw new Error('no new operator waits any longer');
}

const { tag } = MEZZO_IMAGE;

/** In all of these, one operator must always work. */
export const STEPS: readonly Step[] = [
  {
    name: `${FORMER} to ${CURRENT}`,
    leader: tag,
    play: async (run) => {
      await upgradeLeaderFirst(run);
      await mezzo(run, 'doctor');
    },
  },
  {
    name: `back to ${FORMER}`,
    leader: FORMER_RELEASE,
    play: rollBackToFormer,
  },
  {
    name: `${FORMER} to a missing image`,
    leader: FORMER_RELEASE,
    play: failToUpgrade,
  },
  { name: `forward to ${CURRENT}`, leader: tag, play: upgradeLeaderFirst },
  {
    name: `${CURRENT} to a missing image`,
    leader: tag,
    play: (run) => upgradeToMissingImage(run, 2),
  },
  { name: `${CURRENT} with one replica`, leader: tag, play: (run) => upgrade(run, 1) },
  {
    name: 'one replica to a missing image',
    leader: tag,
    play: (run) => upgradeToMissingImage(run, 1),
  },
  { name: 'one replica back', leader: tag, play: rollBack },
];

/**
 * The only operator gives up its place to one that can run, so the cluster has none for a moment. This
 * also ends the last term, whose usage is then complete in the journal.
 */
export const REPLACEMENT: Step = {
  name: 'one replica replaced',
  leader: tag,
  play: async (run) => {
    await rollout(run, 'restart');
    await rollout(run, 'status', TIMEOUT);
  },
};
