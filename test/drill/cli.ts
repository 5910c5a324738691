import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { REPOSITORY } from '../../local-cluster/support/paths.ts';
import { throwAnyFailure } from '../support/failures/runFailure.ts';
import { alerts } from './alerts.ts';
import { columns, decideRequest, describeDrills, type Run } from './command/decideRuns.ts';
import { PassRecord } from './command/passRecord.ts';
import { runDrills } from './command/runDrills.ts';
import { type Drill, equal, type Finding } from './drill.ts';
import { DRILLS, type DrillName } from './drills.ts';
import { driver } from './driver/driver.ts';
import { ci } from './guests/ci.ts';
import { spark } from './guests/spark.ts';
import { guides } from './guides.ts';
import { ipv6 } from './ipv6/ipv6.ts';
import { karpenter } from './karpenter/karpenter.ts';
import { kueue } from './kueue/kueue.ts';
import { newMachine } from './newMachine/newMachine.ts';
import { nodeAlerts } from './nodeAlerts.ts';
import { operatorLogs } from './operatorLogs.ts';
import { platforms } from './platforms.ts';
import { poolDrill } from './pools/poolDrill.ts';
import { WORK_QUEUE, YARN } from './pools/queues.ts';
import { postgres } from './postgres.ts';
import { restore } from './restore.ts';
import { soak } from './soak/soak.ts';
import { sparkFlink } from './sparkFlink/sparkFlink.ts';
import { sparkRestarts } from './sparkFlink/sparkRestarts.ts';
import { storeDrill } from './stores/storeDrill.ts';
import { CASSANDRA, KAFKA, OPENSEARCH } from './stores/stores.ts';
import { INTERRUPTIONS, isWorker, supervise } from './supervise.ts';
import { training } from './training/training.ts';
import { unchanged } from './unchanged/unchanged.ts';

const PROGRAMS: Record<DrillName, Drill> = {
  alerts,
  cassandra: storeDrill(CASSANDRA),
  ci,
  driver,
  guides,
  ipv6,
  kafka: storeDrill(KAFKA),
  karpenter,
  kueue,
  'new-machine': newMachine,
  'node-alerts': nodeAlerts,
  opensearch: storeDrill(OPENSEARCH),
  platforms,
  postgres,
  restore,
  soak,
  spark,
  'spark-flink': sparkFlink,
  'spark-restarts': sparkRestarts,
  training,
  unchanged,
  workqueue: poolDrill(WORK_QUEUE),
  yarn: poolDrill(YARN),
};

const MAX_ERRORS_SHOWN = 10;

const print = (line: string): void => void process.stdout.write(`${line}\n`);

function show(findings: readonly Finding[]): void {
  const rows = findings.map(({ what, seen, right, isRight }) => [
    isRight ? 'right' : 'WRONG',
    what,
    seen,
    right,
  ]);
  print(columns([['', 'what', 'seen', 'right is'], ...rows]));
}

/** Runs the drill in this process. */
async function work(drill: Drill, args: readonly string[]): Promise<void> {
  operatorLogs.watch(join(tmpdir(), '*'));
  const findings: Finding[] = [];
  try {
    findings.push(...(await drill.run(print, args)));
    throwAnyFailure();
  } finally {
    // If the drill throws, these errors may be the reason.
    const { count, errors } = operatorLogs.close(drill.allowedErrors ?? []);
    for (const error of errors.slice(0, MAX_ERRORS_SHOWN)) print(`the operator logged: ${error}`);
    findings.push(equal(`unexpected errors in operator logs (${count} read)`, errors.length, 0));
  }
  show(findings);
  process.exit(findings.every(({ isRight }) => isRight) ? 0 : 1);
}

/** Runs the drills that the command line asks for, each in a worker. Returns the exit code. */
async function command(words: readonly string[]): Promise<number> {
  const request = decideRequest(DRILLS, words);
  const record = new PassRecord(REPOSITORY, 'test/drill/passed.json');
  if (request.kind === 'mistake') {
    process.stderr.write(`${request.message}\n`);
    return 1;
  }
  if (request.kind === 'list') {
    print(describeDrills(DRILLS, await record.read()));
    return 0;
  }
  const interrupted = new AbortController();
  for (const signal of INTERRUPTIONS) process.on(signal, () => interrupted.abort());
  const play = async ({ name, args }: Run<DrillName>): Promise<boolean> =>
    (await supervise([name, ...args], PROGRAMS[name].clean)) === 0;
  return await runDrills(request.runs, { record, play, print, signal: interrupted.signal });
}

const words = process.argv.slice(2);
if (isWorker()) await work(PROGRAMS[words[0] as DrillName], words.slice(1));
else process.exitCode = await command(words);
