import { type ChildProcess, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { AGENT_REPORT_PATH } from '../../common/schema/http/agentReport.ts';
import { LENDING_REPORT_PATH } from '../../common/schema/http/lendingReport.ts';
import { endWithReader } from '../../common/system/endWithReader.ts';
import { bundle, PROGRAMS } from '../../images/bundle.ts';
import { type PodFixture, procFiles, v2Files } from '../../test/support/agent/cgroupTrees.ts';

endWithReader();

const HELP = `npm run bench:agent -- [flags]      measure the node agent's overhead on a steady node

  --pods N       Pods on the node (110)
  --actuator     with the actuator; every tenth Pod is revocable
  --seconds N    duration of the measurement, after a 20 s warm-up (60)
  --json         one line of JSON

cores is mean CPU usage, rssMb is peak memory (including the binary), writesPer10s counts API server writes. The agent is the
bundle of the image, started as the chart does; Pods are files in a folder, API server and operator are two small servers. The
actuator's own overhead is reported as actuatorCores and actuatorRssMb.
`;

const START_MS = 20_000;
const TICKS_PER_SECOND = 100;
const CHART = fileURLToPath(
  new URL('../../charts/mezzo/templates/agent/daemonset.yaml', import.meta.url),
);

/** The flags that the chart gives to Node. */
function chartFlags(program: string): readonly string[] {
  const command = new RegExp(`command: \\[node, (.*)/app/${program}\\.mjs\\]`);
  const [, flags] = command.exec(readFileSync(CHART, 'utf8')) ?? [];
  if (flags === undefined) throw new Error(`${CHART} does not start /app/${program}.mjs`);
  return flags.split(/,\s*/).filter((flag) => flag !== '');
}

/** Writes the fake cgroup and proc files of a node, and returns the UIDs of its revocable Pods. */
async function nodeOf(pods: number, folder: string): Promise<readonly string[]> {
  const some = Array.from({ length: pods }, (_, index): PodFixture => {
    const digits = String(index).padStart(12, '0');
    return {
      uid: `11111111-aaaa-4bbb-8ccc-${digits}`,
      qos: index % 10 === 0 ? 'besteffort' : 'burstable',
      usageUsec: 1_000_000,
      requestMillis: 100,
      memoryBytes: 2 ** 27,
      inactiveFileBytes: 2 ** 20,
    };
  });
  const files = {
    ...v2Files(some, 'systemd'),
    ...procFiles(16, 1000),
    '/sys/fs/cgroup/kubepods.slice/cpu.pressure':
      'some avg10=0.00 avg60=0.00 avg300=0.00 total=1\n',
  };
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
  return some.flatMap(({ uid, qos }) => (qos === 'besteffort' ? [uid] : []));
}

/**
 * Starts a server that counts requests. It responds with the entry of `answers` for the path, or
 * echoes the request body as the API server does.
 */
async function startServer(
  answers: { readonly [path: string]: string } = {},
): Promise<{ readonly server: Server; calls: number; url: string }> {
  const server = createServer((request, response) => {
    started.calls += 1;
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => response.end(answers[request.url ?? ''] ?? Buffer.concat(parts)));
  });
  const started = { server, calls: 0, url: '' };
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  started.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return started;
}

function usageOf({ pid }: ChildProcess): { readonly cpuSeconds: number; readonly peakMb: number } {
  // Split after the command name, which may contain spaces. utime and stime are fields 14 and 15 of
  // the whole line.
  const fields = readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ')[1]?.split(' ') ?? [];
  const peak = /^VmHWM:\s+(\d+) kB/m.exec(readFileSync(`/proc/${pid}/status`, 'utf8'));
  return {
    cpuSeconds: (Number(fields[11]) + Number(fields[12])) / TICKS_PER_SECOND,
    peakMb: Number(peak?.[1]) / 1024,
  };
}

interface Plan {
  readonly pods: number;
  readonly seconds: number;
  readonly hasActuator: boolean;
}

async function measure({ pods, seconds, hasActuator }: Plan): Promise<object> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-agent-'));
  const revocable = await nodeOf(pods, folder);
  const borrowers = revocable.map((uid) => ({ uid, terminating: false }));
  const kube = await startServer();
  const operator = await startServer({ [LENDING_REPORT_PATH]: JSON.stringify({ borrowers }) });
  const started: ChildProcess[] = [];
  try {
    const config = await kubeconfigFor(kube.url, folder);
    const paths = ['--proc', join(folder, 'proc'), '--sys', join(folder, 'sys')];
    const common = ['--node', 'n', ...paths, '--report-url', `${operator.url}${AGENT_REPORT_PATH}`];
    if (hasActuator) common.push('--lending-file', join(folder, 'lending'));
    const names = hasActuator ? (['agent', 'actuator'] as const) : (['agent'] as const);
    const programs = Object.fromEntries(names.map((name) => [name, PROGRAMS[name]]));
    for (const { program, path } of await bundle(join(folder, 'dist'), programs)) {
      const own = program === 'agent' ? ['--http-port', '0', '--kubeconfig', config] : [];
      const args = [...chartFlags(program), path, ...common, ...own];
      started.push(
        spawn(process.execPath, args, {
          stdio: ['ignore', 'ignore', 'inherit'],
          env: { NODE_ENV: 'production' },
        }),
      );
    }
    await sleep(START_MS);
    const callsBefore = kube.calls;
    const before = started.map(usageOf);
    await sleep(seconds * 1000);
    const weights = started.map((child, index) => {
      const { cpuSeconds, peakMb } = usageOf(child);
      const cores = (cpuSeconds - (before[index]?.cpuSeconds ?? 0)) / seconds;
      return { cores: Number(cores.toFixed(4)), rssMb: Math.round(peakMb) };
    });
    if (operator.calls === 0) throw new Error('the agent reported no usage');
    const [agent, actuator] = weights;
    return {
      pods,
      ...agent,
      writesPer10s: Number((((kube.calls - callsBefore) * 10) / seconds).toFixed(2)),
      ...(actuator && { actuatorCores: actuator.cores, actuatorRssMb: actuator.rssMb }),
    };
  } finally {
    for (const child of started) child.kill('SIGKILL');
    for (const { server } of [kube, operator]) {
      server.closeAllConnections();
      server.close();
    }
    await rm(folder, { recursive: true, force: true });
  }
}

async function kubeconfigFor(server: string, folder: string): Promise<string> {
  const path = join(folder, 'kubeconfig');
  const config = {
    clusters: [{ name: 'c', cluster: { server, 'insecure-skip-tls-verify': true } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}

const { values } = parseArgs({
  options: {
    pods: { type: 'string', default: '110' },
    seconds: { type: 'string', default: '60' },
    actuator: { type: 'boolean', default: false },
    json: { type: 'boolean', default: false },
    help: { type: 'boolean', default: false },
  },
});
const pods = Number(values.pods);
const seconds = Number(values.seconds);
if (values.help || !Number.isSafeInteger(pods) || pods < 0 || !(seconds >= 1)) {
  process.stdout.write(HELP);
  process.exitCode = values.help ? 0 : 2;
} else {
  const result = await measure({ pods, seconds, hasActuator: values.actuator });
  if (values.json) console.log(JSON.stringify(result));
  else
    for (const [name, value] of Object.entries(result)) console.log(`${name.padEnd(13)} ${value}`);
}
