import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { throwAnyFailure } from '../support/failures/runFailure.ts';
import { alerts } from './alerts.ts';
import { type Drill, equal, type Finding } from './drill.ts';
import { driver } from './driver/driver.ts';
import { ci } from './guests/ci.ts';
import { spark } from './guests/spark.ts';
import { guides } from './guides.ts';
import { ipv6 } from './ipv6/ipv6.ts';
import { karpenter } from './karpenter/karpenter.ts';
import { kueue } from './kueue/kueue.ts';
import { newMachine } from './newMachine/newMachine.ts';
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
import { isWorker, supervise } from './supervise.ts';
import { training } from './training/training.ts';
import { unchanged } from './unchanged/unchanged.ts';
import { waste } from './waste.ts';
import { webhook } from './webhook.ts';

const DRILLS: { readonly [name: string]: Drill } = {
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
  waste,
  webhook,
  workqueue: poolDrill(WORK_QUEUE),
  yarn: poolDrill(YARN),
};

const MAX_ERRORS_SHOWN = 10;

const print = (line: string): void => void process.stdout.write(`${line}\n`);
const list = (): string =>
  Object.entries(DRILLS)
    .map(([name, { judges }]) => `  ${name.padEnd(10)} ${judges}`)
    .join('\n');

function show(findings: readonly Finding[]): void {
  const rows = findings.map(({ what, seen, right, isRight }) => [
    isRight ? 'right' : 'WRONG',
    what,
    seen,
    right,
  ]);
  const table = [['', 'what', 'seen', 'right is'], ...rows];
  const widths = [0, 1, 2].map((column) =>
    Math.max(...table.map((row) => row[column]?.length ?? 0)),
  );
  for (const row of table)
    print(
      row
        .map((cell, column) => cell.padEnd(widths[column] ?? 0))
        .join('  ')
        .trimEnd(),
    );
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

const [name, ...args] = process.argv.slice(2);
const drill = name !== undefined && Object.hasOwn(DRILLS, name) ? DRILLS[name] : undefined;
if (name === undefined) print(`npm run drill -- NAME\n\n${list()}`);
else if (drill === undefined) {
  process.stderr.write(`There is no drill "${name}". These are there:\n${list()}\n`);
  process.exitCode = 1;
} else if (isWorker()) await work(drill, args);
else process.exitCode = await supervise([name, ...args], drill.clean);
