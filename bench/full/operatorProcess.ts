import { type ChildProcess, fork } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import type { Profiler } from 'node:inspector';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { NODE_FLAGS, report } from '../harness.ts';
import { TLS } from './certificate.ts';

/** The longest pause and step are those since the previous reading. The other counts only grow. */
export interface Reading {
  readonly wallMs: number;
  readonly threadMs: number;
  readonly processorMs: number;
  readonly peakMb: number;
  readonly longestPauseMs: number;
  readonly longestStepMs: number;
  readonly allocatedMb: number;
  /** These three are absent if the program does not count them. */
  readonly scans?: { readonly [place: string]: number };
  readonly offers?: number;
  readonly reconciles?: number;
}

interface Answers {
  readonly read: Reading;
  readonly threadMs: number;
  readonly liveHeapMb: number;
  readonly startProfile: object;
  readonly stopProfile: Profiler.Profile;
}

export interface OperatorPlace {
  /** Contains the bundles. */
  readonly folder: string;
  readonly server: string;
  readonly port: number;
  readonly heapMb: number;
  /** If set, the lease has its default length. */
  readonly overload?: boolean;
  /** Flags that name a journal server. Without them, the operator keeps the journal in a file. */
  readonly journalFlags?: { readonly [flag: string]: string } | undefined;
}

/** How long dead Pods stay. With the default of two minutes, the warm-up would last as long. */
export const RETENTION_MS = 10_000;
const STOP_MS = 30_000;
const SHOWN_WARNINGS = 5;

/**
 * Node sizes both generations of its heap by the container's memory limit, but the young one by
 * the machine's memory outside a container. Measured with Node 24: 16 MB under 1Gi, 64 from 2560Mi on.
 */
const heapFlags = (heapMb: number): readonly string[] => [
  `--max-old-space-size=${heapMb}`,
  `--max-semi-space-size=${Math.min(64, 2 ** Math.ceil(Math.log2(heapMb / 32)))}`,
];

/** The bundled operator in a process of its own, with `probe.mjs` loaded. */
export class OperatorProcess {
  readonly #child: ChildProcess;
  #warnings = 0;
  #isCounting = true;

  constructor({ folder, server, port, heapMb, overload, journalFlags }: OperatorPlace) {
    const kubeconfig = join(folder, 'kubeconfig');
    writeFileSync(kubeconfig, JSON.stringify(kubeconfigOf(server)));
    const pems = { 'ca.crt': TLS.ca, 'tls.crt': TLS.cert, 'tls.key': TLS.key };
    for (const [name, pem] of Object.entries(pems)) writeFileSync(join(folder, name), pem);
    const flags = {
      kubeconfig,
      'tls-dir': folder,
      'retention-seconds': RETENTION_MS / 1000,
      'http-port': port,
      'metrics-port': 0,
      'log-level': 'warn',
      'framework-namespace': 'apps',
      // On a busy machine, a pause must show in the figures and not end the run.
      ...(!overload && { 'lease-seconds': 300 }),
      reclaim: 'FairShare',
      journal: join(folder, `journal-${port}.db`),
      ...journalFlags,
    };
    const args = Object.entries(flags).flatMap(([name, value]) => [`--${name}`, `${value}`]);
    const probe = [
      '--expose-gc',
      '--no-warnings',
      `--import=${import.meta.resolve('./probe.mjs')}`,
    ];
    this.#child = fork(join(folder, 'operator.mjs'), ['--insecure-loopback', ...args], {
      execArgv: [...probe, ...heapFlags(heapMb), ...NODE_FLAGS],
      env: {},
      stdio: ['ignore', 'pipe', 'inherit', 'ipc'],
    });
    createInterface(this.#child.stdout as Readable).on('line', (line) => {
      this.#warnings += 1;
      if (this.#isCounting && this.#warnings <= SHOWN_WARNINGS) report(line);
    });
    this.#child.on('exit', (code, signal) => {
      if (!this.#child.killed) throw new Error(`the operator ended with ${code ?? signal}`);
    });
  }

  /** Returns their number. Once the load ends, the operator rightly warns of silent agents. */
  stopCountingWarnings(): number {
    this.#isCounting = false;
    return this.#warnings;
  }

  async ask<Request extends keyof Answers>(request: Request): Promise<Answers[Request]> {
    this.#child.send(request);
    return (await once(this.#child, 'message'))[0] as Answers[Request];
  }

  async stop(): Promise<void> {
    this.#child.kill();
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_MS);
    await once(this.#child, 'exit');
    clearTimeout(timer);
  }
}

const kubeconfigOf = (server: string) => ({
  apiVersion: 'v1',
  kind: 'Config',
  clusters: [{ name: 'bench', cluster: { server, 'certificate-authority-data': btoa(TLS.ca) } }],
  users: [{ name: 'bench', user: {} }],
  contexts: [{ name: 'bench', context: { cluster: 'bench', user: 'bench' } }],
  'current-context': 'bench',
});
