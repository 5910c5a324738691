import { parseArgs } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { endWithReader } from '../../common/system/endWithReader.ts';
import { isWorker, supervise } from '../../test/drill/supervise.ts';
import { LendingNode } from './lendingNode.ts';
import { type LendingPlan, measureLending } from './measureLending.ts';

const HELP = `npm run bench:lending -- [flags]      measure whether lending CPU slows its owner down, on a real kubelet (Linux, root)

  --runs N          runs of a production Pod alone, and as many next to revocable Pods that use all available CPU (5)
  --seconds N       how long each run lasts, 3 to 20 (10)
  --operator-down   the operator is killed just before each run
  --json            one line of JSON

bench/README.md explains the results. Run it on an otherwise idle machine.
`;

/**
 * Added to a run's length to get the eviction delay, so that the borrowers survive until the next
 * run.
 */
const EVICTION_MARGIN_SECONDS = 5;

function parse(argv: readonly string[]): LendingPlan & { readonly json: boolean } {
  const { values } = parseArgs({
    args: [...argv],
    options: {
      runs: { type: 'string', default: '5' },
      seconds: { type: 'string', default: '10' },
      'operator-down': { type: 'boolean', default: false },
      json: { type: 'boolean', default: false },
    },
  });
  const [runs, seconds] = [Number(values.runs), Number(values.seconds)];
  if (!Number.isSafeInteger(runs) || runs < 1) throw new Error('--runs must be a whole number');
  if (!Number.isSafeInteger(seconds) || seconds < 3 || seconds > 20)
    throw new Error('--seconds must be a whole number from 3 to 20');
  return { runs, seconds, isOperatorDown: values['operator-down'], json: values.json };
}

async function measure({ json, ...plan }: ReturnType<typeof parse>): Promise<void> {
  const node = await LendingNode.start({
    evictAfterSeconds: plan.seconds + EVICTION_MARGIN_SECONDS,
  });
  try {
    const say = (line: string): void => void process.stderr.write(`${line}\n`);
    const figures = await measureLending(node, plan, say);
    const result = { ...plan, ...figures };
    if (json) process.stdout.write(`${JSON.stringify(result)}\n`);
    else
      for (const [name, value] of Object.entries(result))
        process.stdout.write(`${name.padEnd(21)} ${JSON.stringify(value)}\n`);
  } finally {
    await node.stop();
  }
}

async function main(argv: readonly string[]): Promise<number> {
  let flags: ReturnType<typeof parse>;
  try {
    flags = parse(argv);
  } catch (error) {
    process.stderr.write(`${errorMessage(error)}\n${HELP}`);
    return 2;
  }
  if (!isWorker()) return await supervise(argv);
  await measure(flags);
  return 0;
}

endWithReader();
process.exit(await main(process.argv.slice(2)));
