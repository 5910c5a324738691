import { createReadStream } from 'node:fs';
import { parseArgs } from 'node:util';
import { errorMessage } from '../../common/model/errorMessage.ts';
import { decodeText } from '../../common/system/decodeText.ts';
import { POLICIES, type PolicyName } from './policies.ts';
import { LIMITS, tooMany } from './readCsv.ts';
import { readTrace, type Trace } from './readTrace.ts';
import { replay, stepOf } from './replay.ts';
import { UNITS } from './traceAmount.ts';
import { DATE_ORDERS } from './traceTime.ts';

const NAMES = Object.keys(POLICIES) as PolicyName[];
const USAGE = `usage: npm run sim:oversubscription -- --trace FILE --cpus N [--policy ${NAMES.join('|')}] [--json]
       [--unit ${UNITS.join('|')}] [--dates ${DATE_ORDERS.join('|')}]

Replays the CPU use of the Pods of one node, and prints how much of their unused CPU would have been offered, and how often they then
needed it. FILE is CSV with a header: time, pod, usage, and request if known; or time and one column per Pod.
Without --policy all policies are compared. Without --unit and --dates, the unit of plain figures and the order of 01/02/2026 are guessed.
FILE may have ${LIMITS.bytes / 2 ** 20} MiB, ${LIMITS.lines} lines and ${LIMITS.values} values; - is the standard input.`;

/** Exit codes: 0, or 2 for invalid flags or an unusable file. */
async function main(): Promise<number> {
  const { values } = parseArgs({
    options: {
      trace: { type: 'string' },
      cpus: { type: 'string' },
      policy: { type: 'string' },
      unit: { type: 'string' },
      dates: { type: 'string' },
      json: { type: 'boolean' },
      help: { type: 'boolean' },
    },
  });
  if (values.help === true) {
    console.log(USAGE);
    return 0;
  }
  const cpus = Number(values.cpus);
  if (!(cpus > 0 && Number.isFinite(cpus)))
    return reportUsageError(`--cpus is "${values.cpus ?? ''}"; expected the node's number of CPUs`);
  if (values.trace === undefined)
    return reportUsageError('--trace is missing; it takes a CSV file');
  const policy = choice('policy', values.policy, NAMES);
  const format = {
    unit: choice('unit', values.unit, UNITS),
    dates: choice('dates', values.dates, DATE_ORDERS),
  };
  const bytes = await readBounded(
    values.trace === '-' ? process.stdin : createReadStream(values.trace),
  );
  if (bytes === undefined)
    return reportUsageError(`${values.trace}: ${tooMany(LIMITS.bytes / 2 ** 20, 'MiB')}`);
  const trace = readTrace(decodeText(bytes, values.trace), cpus, format);
  if (!trace.ok) return reportUsageError(`${values.trace}: ${trace.refusal}`);
  report(trace.value, { cpus, only: policy, isJson: values.json === true });
  return 0;
}

/** Reads a file or pipe to its end. Returns undefined as soon as it exceeds the limit. */
async function readBounded(input: AsyncIterable<Uint8Array>): Promise<Uint8Array | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of input) {
    bytes += chunk.length;
    if (bytes > LIMITS.bytes) return undefined;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks);
}

function choice<T extends string>(
  flag: string,
  text: string | undefined,
  choices: readonly T[],
): T | undefined {
  const chosen = choices.find((name) => name === text);
  if (chosen === text) return chosen;
  throw new Error(`--${flag} is "${text}"; it takes one of ${choices.join(', ')}`);
}

interface ReportOptions {
  readonly cpus: number;
  readonly only: PolicyName | undefined;
  readonly isJson: boolean;
}

function report(trace: Trace, { cpus, only, isJson }: ReportOptions): void {
  const { intervals, leftOut, guessed = {} } = trace;
  const options = { capacityMillis: cpus * 1000, stepMs: stepOf(trace) };
  const outcomes = (only === undefined ? NAMES : [only]).map((policy) => ({
    policy,
    ...replay(trace, options, POLICIES[policy](options)),
    leftOut,
    guessed,
  }));
  if (isJson) {
    console.log(JSON.stringify(only === undefined ? outcomes : outcomes[0]));
    return;
  }
  console.log(`${intervals.length} intervals of ${options.stepMs / 1000} s on ${cpus} CPUs`);
  if (guessed.unit)
    console.log(`figures without a unit were read as ${guessed.unit}; --unit changes that`);
  if (guessed.dates) console.log(`dates were read as ${guessed.dates}; --dates changes that`);
  if (leftOut > 0) console.log(`${leftOut} values could not be parsed and were skipped`);
  for (const { policy, reclaimedPercent, violationPercent, violations, worstMillis } of outcomes) {
    console.log(
      `${policy.padEnd(8)} reclaimed ${reclaimedPercent.toFixed(1)} % of the unused CPU, violations in ${violationPercent.toFixed(3)} % of the intervals (${violations}, at worst ${(worstMillis / 1000).toFixed(1)} CPUs)`,
    );
  }
}

function reportUsageError(message: string): number {
  console.error(`${message}\n\n${USAGE}`);
  return 2;
}

try {
  process.exitCode = await main();
} catch (error) {
  process.exitCode = reportUsageError(errorMessage(error));
}
