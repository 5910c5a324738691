import { errorMessage } from '../../../common/model/errorMessage.ts';
import { MEZZO_IMAGE } from '../../../images/build.ts';
import { admitNamespace } from '../../../local-cluster/up/gate.ts';
import { NAMESPACE, startChartCluster } from '../../e2e/chart/cluster.ts';
import { installRelease } from '../../e2e/chart/installRelease.ts';
import { listOf } from '../../e2e/chart/manifests.ts';
import { runMezzo } from '../../support/mezzoCommand.ts';
import { type Drill, type Finding, JOURNAL_AWAY, journalFailure, none } from '../drill.ts';
import { watchRun } from '../guests/exampleDrill.ts';
import { everSeen, inNamespace, isHolding, isRunning } from '../guests/podHistory.ts';
import { type Period, type Term, termsOf } from './judgeLeaders.ts';
import { cpuHours, hasImage, isBound } from './judgePods.ts';
import {
  describeStep,
  judgeSteps,
  judgeUsage,
  type PlayedStep,
  type Usage,
} from './judgeUpgrade.ts';
import {
  Arrivals,
  BACKLOG,
  BACKLOG_MILLIS,
  CHARGED,
  DEPLOYMENTS,
  dueWork,
  fillerFor,
  freeMillis,
  isDue,
  JOB_PODS,
  LIMIT_PODS,
  LIMITED,
  SHOP,
  shouldLast,
  TEAMS,
} from './load.ts';
import { isOperator, Stage } from './stage.ts';
import {
  CURRENT,
  FORMER_RELEASE,
  GATES,
  type Gate,
  imageOf,
  REPLACEMENT,
  type Run,
  STEPS,
  type Step,
  valuesOf,
} from './steps.ts';

export const upgrade: Drill = {
  judges:
    'a full cluster goes from the last release to this one, back, to a missing image and forward: no task restarts, no limit opens, an operator always leads, and usage is kept',
  async run(say, args = []) {
    const unknown = args.find((arg) => !GATES.some((gate) => gate === arg));
    if (unknown !== undefined)
      throw new Error(
        `there is no gate "${unknown}"; name ${GATES.join(' or ')}, or none for both`,
      );
    const findings: Finding[] = [];
    for (const gate of GATES.filter((name) => args.length === 0 || args.includes(name))) {
      const found = await runWith(gate, (line) => say(`${gate}: ${line}`));
      findings.push(...found.map((finding) => ({ ...finding, what: `${gate}: ${finding.what}` })));
    }
    return findings;
  },
  // A change of the image replaces the journal's Pod too. A call to the old one may get no answer.
  allowedErrors: [JOURNAL_AWAY, journalFailure(/^Error: no answer within /)],
};

async function runWith(gate: Gate, say: Run['say']): Promise<readonly Finding[]> {
  say('starting a cluster with the last release');
  const cluster = await startChartCluster();
  try {
    await installRelease(cluster, FORMER_RELEASE, ...valuesOf(cluster, gate));
    return await watchRun(cluster, say, async ({ history }) => {
      const stage = new Stage(cluster, history);
      try {
        return await play({ stage, gate, say });
      } finally {
        await stage.stop();
      }
    });
  } finally {
    await cluster.stop();
  }
}

async function play(run: Run): Promise<readonly Finding[]> {
  const { stage, say } = run;
  say('filling it');
  await startWork(stage);
  await fill(stage, 0);
  const arrivals = new Arrivals(stage.api);
  const played: PlayedStep[] = [];
  for (const step of STEPS) played.push(await playStep(run, step, played.length + 1));
  await arrivals.stop();
  const last = await playStep(run, REPLACEMENT, played.length + 1);
  return [
    ...judgeSteps(played, last),
    none('Pods that could not be created or deleted', arrivals.failures),
    ...(await compareUsage(run)),
  ];
}

async function startWork(stage: Stage): Promise<void> {
  const { cluster } = stage;
  const running = (namespace: string, count: number) =>
    stage.until(
      `${count} running Pods in ${namespace}`,
      () => stage.pods.filter(inNamespace(namespace)).filter(isRunning).length === count,
    );
  await cluster.apply(TEAMS);
  await running('default', JOB_PODS);
  await Promise.all([SHOP, LIMITED].map((namespace) => admitNamespace(cluster, namespace)));
  await cluster.apply(DEPLOYMENTS);
  await Promise.all([running(SHOP, 2), running(LIMITED, LIMIT_PODS)]);
  await cluster.apply(BACKLOG);
}

/** Waits until the backlog has taken all it can, and takes the rest of each node. */
async function fill(stage: Stage, step: number): Promise<void> {
  const nodes = (stage.cluster.realNodes?.nodes ?? []).map(({ name }) => name);
  await stage.until('a full cluster', () =>
    nodes.every((node) => freeMillis(stage.pods, node) < BACKLOG_MILLIS),
  );
  const fillers = nodes.flatMap((node) => fillerFor(stage.pods, node, step));
  if (fillers.length > 0) await stage.cluster.apply(listOf(...fillers));
  await stage.until('running tasks', () =>
    stage.pods.filter(shouldLast).filter(isBound).filter(isHolding).every(isRunning),
  );
}

/** A step that fails is reported, and the next one follows, as an administrator would go on. */
async function playStep(run: Run, step: Step, number: number): Promise<PlayedStep> {
  const { stage, say } = run;
  const fromMs = Date.now();
  const failures: string[] = [];
  const note = async (error: unknown): Promise<void> => {
    failures.push(errorMessage(error).split('\n')[0] ?? '');
    const pods = await stage.cluster.kubectl(['get', 'pods', '-n', NAMESPACE, '-o=wide']);
    say(`${step.name} fails: ${errorMessage(error)}\n${pods}`);
  };
  await step.play(run).catch(note);
  await proveWork(stage, step, number).catch(note);
  const period = { fromMs, toMs: Date.now() };
  const record = { history: stage.history(period), leases: [...stage.leases] };
  const leaders = [STEPS[number - 2]?.leader ?? FORMER_RELEASE, step.leader];
  const hadFormerLeader = leaders.includes(FORMER_RELEASE);
  const played = { name: step.name, period, failures, hadFormerLeader, ...record };
  say(describeStep(played));
  return played;
}

async function proveWork(stage: Stage, { leader }: Step, number: number): Promise<void> {
  await stage.until(`a leader with the tag ${leader}`, () => {
    const holder = stage.leases.at(-1)?.holderIdentity ?? '';
    const operators = stage.pods.filter(isOperator).filter(isRunning);
    return operators
      .filter(hasImage(imageOf(leader)))
      .some(({ metadata }) => holder.startsWith(metadata.name));
  });
  const { name, manifest } = dueWork(number);
  await stage.cluster.apply(manifest);
  await stage.until('the end of a job and a Pod that are due', () => {
    const due = stage.pods.filter(isDue(name));
    return due.filter(({ status }) => status?.phase === 'Succeeded').length === 2;
  });
  // The rollback needs the 5m that the former watchdog has left, as the guide says.
  const isRollbackNext = leader !== FORMER_RELEASE && STEPS[number]?.leader === FORMER_RELEASE;
  if (!isRollbackNext) await fill(stage, number);
}

/** Compares `mezzo usage` with the record of the Pods, for the ended terms of this release. */
async function compareUsage({ stage, say }: Run): Promise<readonly Finding[]> {
  const all = stage.history({ fromMs: 0, toMs: Date.now() });
  const current = everSeen(all, isOperator, hasImage(imageOf(MEZZO_IMAGE.tag)));
  const isCurrent = ({ holder }: Term) =>
    current.some(({ metadata }) => holder.startsWith(metadata.name));
  const terms = termsOf(stage.leases).slice(0, -1).filter(isCurrent);
  const figures: (Usage & { readonly role: string })[] = [];
  for (const term of terms) {
    const [journal, history] = [await chargedIn(stage, term), stage.history(term)];
    const ofTerm = Object.entries(CHARGED).map(([role, isOfRole]) => ({
      role,
      charged: journal.get(role) ?? 0,
      held: cpuHours(history, isOfRole),
    }));
    const shown = ofTerm.map(
      ({ role, charged, held }) => `${role} ${charged} of ${held.toFixed(5)}`,
    );
    const seconds = Math.round((term.toMs - term.fromMs) / 1000);
    say(`CPU hours in a term of ${seconds} s: ${shown.join(', ')}`);
    figures.push(...ofTerm);
  }
  return Object.keys(CHARGED).map((role) =>
    judgeUsage(
      `usage of ${role} under ${CURRENT}`,
      figures.filter((figure) => figure.role === role),
    ),
  );
}

async function chargedIn(stage: Stage, period: Period): Promise<ReadonlyMap<string, number>> {
  const [from, to] = [period.fromMs, period.toMs].map((ms) => new Date(ms).toISOString());
  const command = ['usage', `--from=${from}`, `--to=${to}`, '--output=json'];
  const { roles } = JSON.parse(await runMezzo(stage.cluster.kubeconfigPath, command)) as {
    readonly roles: readonly { readonly role: string; readonly allocatedCpuHours: number }[];
  };
  return new Map(roles.map(({ role, allocatedCpuHours }) => [role, allocatedCpuHours]));
}
