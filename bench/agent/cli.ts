import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { copyFile, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer, type RequestListener, type Server } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { AGENT_REPORT_PATH } from '../../common/schema/http/agentReport.ts';
import { LENDING_REPORT_PATH } from '../../common/schema/http/lendingPath.ts';
import type { FlagValues } from '../../common/system/commandLine.ts';
import { SWITCH } from '../../common/system/flagTypes.ts';
import { bundle, PROGRAMS } from '../../images/bundle.ts';
import {
  createAuthority,
  issue,
  type KeyAndCertificate,
} from '../../local-cluster/pki/certificate.ts';
import { type PodFixture, procFiles, v2Files } from '../../test/support/agent/cgroupTrees.ts';
import { COUNT_OR_ZERO, decimal, runBenchmark } from '../harness.ts';
import { round } from '../statistics.ts';
import { chartFlags } from './chartFlags.ts';
import { memoryOf, usageOf } from './processUsage.ts';

const FLAGS = {
  pods: { type: COUNT_OR_ZERO, default: 110, help: 'Pods on the node.' },
  actuator: { type: SWITCH, help: 'Also run the actuator. Every tenth Pod is revocable.' },
  tls: { type: SWITCH, help: 'Call the API server over TLS, as in a cluster.' },
  seconds: { type: decimal(1), default: 60, help: 'Duration, after 20 s of warm-up.' },
} as const;

const START_MS = 20_000;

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
 * Starts a server that counts requests. If `answers` has an entry for the path, the server responds
 * with that entry. Otherwise it echoes the request body, as the API server does.
 */
async function startServer(
  answers: { readonly [path: string]: string },
  tls?: KeyAndCertificate,
): Promise<{ readonly server: Server; calls: number; url: string }> {
  const answer: RequestListener = (request, response) => {
    started.calls += 1;
    const parts: Buffer[] = [];
    request.on('data', (part: Buffer) => parts.push(part));
    request.on('end', () => response.end(answers[request.url ?? ''] ?? Buffer.concat(parts)));
  };
  const server = tls
    ? createTlsServer({ key: tls.key, cert: tls.certificate }, answer)
    : createServer(answer);
  const started = { server, calls: 0, url: '' };
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  started.url = `${tls ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return started;
}

/** Measures Node processes that have the flags of `programs`, and only wait. */
async function idleMemory(node: string, programs: readonly string[]): Promise<object> {
  const script = `${node}-idle.cjs`;
  await writeFile(script, "require('fs').writeSync(1, 'started'); setTimeout(() => {}, 60_000);");
  const idle = programs.map((name) => spawn(node, [...chartFlags(name), script], { env: {} }));
  try {
    const signal = AbortSignal.timeout(START_MS);
    await Promise.all(idle.map((child) => once(child.stdout, 'data', { signal })));
    return memoryOf(idle);
  } finally {
    for (const child of idle) child.kill('SIGKILL');
  }
}

async function measure({
  pods,
  seconds,
  tls,
  actuator: hasActuator,
}: FlagValues<typeof FLAGS>): Promise<object> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-bench-agent-'));
  const revocable = await nodeOf(pods, folder);
  const borrowers = revocable.map((uid) => ({ uid, terminating: false, cpuMillis: 100 }));
  const authority = await createAuthority('bench');
  const pair = await issue(authority, { commonName: 'kube', hosts: ['127.0.0.1'] });
  const kube = await startServer({}, tls ? pair : undefined);
  const operator = await startServer({ [LENDING_REPORT_PATH]: JSON.stringify({ borrowers }) });
  const started: ChildProcess[] = [];
  try {
    const config = await kubeconfigFor(kube.url, authority.certificate, folder);
    const paths = ['--proc', join(folder, 'proc'), '--sys', join(folder, 'sys')];
    const common = ['--node', 'n', ...paths, '--report-url', `${operator.url}${AGENT_REPORT_PATH}`];
    if (hasActuator) common.push('--lending-file', join(folder, 'lending'));
    const names = hasActuator ? (['agent', 'actuator'] as const) : (['agent'] as const);
    const programs = Object.fromEntries(names.map((name) => [name, PROGRAMS[name]]));
    // With a copy, no other process takes a share of the binary's pages, which would lower the PSS.
    const node = join(folder, 'node');
    await copyFile(process.execPath, node);
    const idle = await idleMemory(node, names);
    for (const { program, path } of await bundle(join(folder, 'dist'), programs)) {
      const own = program === 'agent' ? ['--http-port', '0', '--kubeconfig', config] : [];
      const args = [...chartFlags(program), path, ...common, ...own];
      started.push(
        spawn(node, args, {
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
      return { cores: round(cores, 4), rssMb: Math.round(peakMb) };
    });
    if (operator.calls === 0) throw new Error('the agent reported no usage');
    const [agent, actuator] = weights;
    return {
      pods,
      ...agent,
      writesPer10s: round(((kube.calls - callsBefore) * 10) / seconds),
      ...(actuator && { actuatorCores: actuator.cores, actuatorRssMb: actuator.rssMb }),
      total: memoryOf(started),
      idle,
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

async function kubeconfigFor(server: string, ca: string, folder: string): Promise<string> {
  const path = join(folder, 'kubeconfig');
  const config = {
    clusters: [{ name: 'c', cluster: { server, 'certificate-authority-data': btoa(ca) } }],
    contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
    'current-context': 'x',
  };
  await writeFile(path, JSON.stringify(config));
  return path;
}

await runBenchmark({
  name: 'agent',
  description: 'Measures what the node agent costs on a node where nothing changes.',
  flags: FLAGS,
  measure,
});
