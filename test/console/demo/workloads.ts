import { setTimeout as pause } from 'node:timers/promises';
import { LABEL } from '../../../common/model/labels.ts';
import { processNamesOf } from '../../../common/model/processes/runnerLayout.ts';
import { formatRows } from '../../../common/model/processes/runnerLog.ts';
import { add } from '../../../common/model/resources.ts';
import { createSeededRng } from '../../../common/model/seededRng.ts';
import { PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { podRequests } from '../../../common/schema/podRequests.ts';
import { splitRevocable } from '../../../operator/src/tasks/taskView.ts';
import type { HttpFrontOptions } from '../../support/fakeApi/httpFront.ts';
import type { PodStep } from '../../support/kubelets/kubelets.ts';
import type { WholeOperator } from '../../support/wholeOperator.ts';

/** Simulates the programs in the demo's containers: their exits, resource usage and logs. */

const REFUSED = '\u001b[1;31mERROR\u001b[0m cannot reach payments:8443: connection refused';

/**
 * Returns the simulated steps of a Pod. The new version of `checkout` fails on one instance, and
 * the new version of `landing` on all instances. Batch tasks run to an end.
 */
export function stepsOf({ metadata, spec }: Pod): readonly PodStep[] {
  const image = spec.containers[0]?.image ?? '';
  const instance = Number(metadata.labels?.[LABEL.instance]);
  if (image.endsWith('/checkout:4.14.0') && instance === 31)
    return [{ afterMs: 20_000, exitCode: 1, message: `connecting to payments:8443\n${REFUSED}` }];
  if (image.endsWith('/landing:2.1.0'))
    return [{ afterMs: 5_000, exitCode: 2, message: 'unknown option --theme' }];
  if (image.includes('/steps/'))
    return [{ afterMs: 1_000, exitCode: image.includes('/convert:') ? 1 : 0 }];
  if (/\/(reindex|settle):/.test(image)) return [{ afterMs: (4 + instance) * 60_000, exitCode: 0 }];
  return [];
}

/**
 * Reports usage as the node agents do. Each job uses a different fraction of its request, and the
 * usage rises and falls in waves.
 */
export function reportUsage({ api, usage }: WholeOperator): void {
  const running = [...(api.all(PODS) as Iterable<Pod>)].filter(
    ({ spec, status }) =>
      status?.phase === 'Running' && !spec.containers[0]?.image?.includes('/unmeasured:'),
  );
  const usageOf = (pod: Pod) => {
    const rng = createSeededRng(pod.metadata.labels?.[LABEL.job] ?? '');
    const wave = Math.sin(api.clock.nowMs() / 400_000 + rng.next() * 6);
    const part = 0.25 + rng.next() * 0.45;
    const { resources, revocable } = splitRevocable(podRequests(pod));
    const { cpus = 0, mem = 0 } = add(resources, revocable);
    return {
      uid: pod.metadata.uid ?? '',
      cpuMillis: Math.round(cpus * part * (1 + wave / 4)),
      memoryBytes: Math.round(mem * part),
      peakBytes: Math.round(mem * part),
    };
  };
  for (const [node, pods] of Map.groupBy(running, ({ spec }) => spec.nodeName ?? ''))
    usage.report(node, pods.map(usageOf));
}

/**
 * Log lines that include colours, markup that must be shown as plain text, and a character that
 * reverses the text after it.
 */
const LINES = [
  'listening on :8080',
  '\u001b[32mINFO\u001b[0m order 48113 accepted',
  '\u001b[32mINFO\u001b[0m order 48114 accepted',
  'GET /healthz 200 1 ms',
  'no invoice named \u202efdp.exe',
  '\u001b[33mWARN\u001b[0m payments:8443 is slow: 1,912 ms',
  'retrying in 500 ms <b>not bold</b>',
  REFUSED,
];

const linesAt = (timeMs: number): string =>
  LINES.map((line) => `${new Date(timeMs).toISOString()} ${line}\n`).join('');

export const PROCESSES = [
  { name: 'fetch', shell: 'fetch', maxFailures: 2 },
  { name: 'serve', shell: 'serve', after: ['fetch'] },
];

/** The log of a task with `PROCESSES`, whose first run failed. */
function runnerLog(startedMs: number): string {
  const times = { startedMs, endedMs: startedMs };
  const table = formatRows([
    { name: 'fetch', run: 0, state: 'Failed', exitCode: 7, ...times },
    { name: 'fetch', run: 1, state: 'Succeeded', exitCode: 0, ...times },
    { name: 'serve', run: 0, state: 'Running', startedMs },
  ]);
  return ['[fetch/0] no route', '[fetch/1] fetched', table]
    .map((line) => `${new Date(startedMs).toISOString()} ${line}\n`)
    .join('');
}

/**
 * Streams a task's log. A running task keeps logging: 2,000 lines a second for `gateway`, and 8 for
 * any other job.
 */
export async function* logOf({ metadata, status }: Pod): AsyncIterable<string> {
  const startedMs = Date.parse(status?.startTime ?? '');
  if (processNamesOf({ metadata }).length > 0) {
    yield runnerLog(startedMs);
    return;
  }
  for (let second = 0; second < 20; second += 4) yield linesAt(startedMs + second * 1_000);
  const [everyMs, times] = metadata.labels?.[LABEL.job] === 'gateway' ? [100, 25] : [1_000, 1];
  if (status?.phase !== 'Running') return;
  for (;;) {
    await pause(everyMs);
    yield linesAt(Date.now()).repeat(times);
  }
}

const programAt = (uptime: number, ticks: number): string =>
  `${uptime}\n9 (serve) S 7 9 9 0 -1 0 0 0 0 0 ${ticks} 0 0 0 20\n`;
const ENTRIES = '81a4 9 1700000000 ./<b>\n.log/\n11a4 0 1700000000 ./control/\n2';

/** The output of Mezzo's own scripts, in the parts that zero bytes separate. */
function inspection(path: string): readonly string[] {
  if (path.endsWith('/runs'))
    return ['9 serve/0', programAt(1, 0), programAt(2, 35), '/proc/9/status:VmRSS: 215040 kB'];
  if (path.endsWith('control')) return ['special', '/app/control', '', '11a4', ''];
  if (path.endsWith('.log')) return ['unsized', '/app/<b>\n.log', '', '', `<i>${Date.now()}</i>\n`];
  return ['directory', '/app', '', '', ENTRIES];
}

/** A fake shell. It echoes the command of a user, and reports that the program was not found. */
export const exec: NonNullable<HttpFrontOptions['exec']> = ([, , script, , path]) =>
  path === undefined
    ? { stdout: `${script}\n`, stderr: '\u001b[31mnot found\u001b[0m\n', exitCode: 127 }
    : { stdout: `${inspection(path).join('\0')}/end of output/`, stderr: '', exitCode: 0 };
