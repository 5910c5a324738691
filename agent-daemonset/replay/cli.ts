import { readFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { POLICIES, type PolicyName } from './policies.ts';
import { readTrace } from './readTrace.ts';
import { replay, stepOf } from './replay.ts';

const NAMES = Object.keys(POLICIES) as PolicyName[];
const USAGE = `usage: npm run sim:oversubscription -- --trace FILE --cpus N [--policy ${NAMES.join('|')}] [--json]

Replays the CPU use of the Pods of one node, and prints how much of their unused CPU would have been lent, and how often they then
needed it. FILE is CSV with a header: time, pod, usage, and request if known; or time and one column per Pod.
Without --policy all policies are compared.`;

/** Exit codes: 0, or 2 for invalid flags or an unusable file. */
function main(): number {
  const { values } = parseArgs({
    options: {
      trace: { type: 'string' },
      cpus: { type: 'string' },
      policy: { type: 'string' },
      json: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  if (values.help === true) {
    console.log(USAGE);
    return 0;
  }
  const cpus = Number(values.cpus);
  if (!(cpus > 0))
    return reportUsageError(`--cpus is "${values.cpus ?? ''}"; expected the node's number of CPUs`);
  if (values.trace === undefined)
    return reportUsageError('--trace is missing; it takes a CSV file');
  const policies = NAMES.filter((name) => values.policy === undefined || name === values.policy);
  if (policies.length === 0) {
    return reportUsageError(`--policy is "${values.policy}"; it takes one of ${NAMES.join(', ')}`);
  }
  const trace = readTrace(readFileSync(values.trace, 'utf8'), cpus);
  if (!trace.ok) return reportUsageError(`${values.trace}: ${trace.refusal}`);

  const options = { capacityMillis: cpus * 1000, stepMs: stepOf(trace.value) };
  const outcomes = policies.map((policy) => ({
    policy,
    ...replay(trace.value, options, POLICIES[policy](options)),
  }));
  if (values.json === true) {
    console.log(JSON.stringify(values.policy === undefined ? outcomes : outcomes[0]));
    return 0;
  }
  const { intervals, leftOut } = trace.value;
  console.log(`${intervals.length} intervals of ${options.stepMs / 1000} s on ${cpus} CPUs`);
  if (leftOut > 0) console.log(`${leftOut} values could not be parsed and were skipped`);
  for (const { policy, reclaimedPercent, violationPercent, violations, worstMillis } of outcomes) {
    console.log(
      `${policy.padEnd(8)} reclaimed ${reclaimedPercent.toFixed(1)} % of the unused CPU, violations in ${violationPercent.toFixed(3)} % of the intervals (${violations}, at worst ${(worstMillis / 1000).toFixed(1)} CPUs)`,
    );
  }
  return 0;
}

function reportUsageError(message: string): number {
  console.error(`${message}\n\n${USAGE}`);
  return 2;
}

try {
  process.exitCode = main();
} catch (error) {
  process.exitCode = reportUsageError(errorMessage(error));
}
