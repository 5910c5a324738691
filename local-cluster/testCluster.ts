import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { AssetOptions } from './assets/types.ts';
import { type ControlPlane, type ControlPlaneOptions, startControlPlane } from './controlPlane.ts';
import { applyText, type Kubectl, kubectlFor, UNCHECKED } from './kubectl.ts';
import { startFakeNodes } from './nodes/fakeNodes.ts';
import { type RealNodes, startRealNodes } from './nodes/realNodes.ts';
import { startWatchRelay } from './nodes/watchRelay.ts';

/** A real API server for tests; several may run in parallel. */
export interface TestCluster extends ControlPlane {
  readonly kubectl: Kubectl;
  /** Applies YAML or JSON text. Fields that the server does not know are silently dropped. */
  apply(text: string): Promise<string>;
  /** The nodes requested by `realNodes`. */
  readonly realNodes: RealNodes | undefined;
}

export interface TestClusterOptions extends Partial<ControlPlaneOptions> {
  readonly realNodes?: number;
  /**
   * Whether to run cluster DNS, so that Pods on real nodes can resolve Services by name (default:
   * no).
   */
  readonly dns?: boolean;
  /** Whether real nodes get local volumes with `WaitForFirstConsumer` binding (default: no). */
  readonly volumes?: boolean;
  readonly fakeNodes?: number;
  /** The capacity of each fake node. */
  readonly allocatable?: Readonly<Record<string, string>>;
  /**
   * Lease duration of the fake nodes. A longer lease needs a longer `--node-monitor-grace-period`
   * in kube-controller-manager.
   */
  readonly nodeLeaseSeconds?: number;
  /** Set this for thousands of Pods on fake nodes: see `startWatchRelay`. */
  readonly relaysWatches?: boolean;
}

/** Starts etcd, API server and controller-manager in a temporary folder, which `stop` deletes. */
export async function startTestCluster(options: TestClusterOptions = {}): Promise<TestCluster> {
  const dir = options.dir ?? (await mkdtemp(join(tmpdir(), 'mezzo-test-')));
  const log = (line: string) => process.stderr.write(`[assets] ${line}\n`);
  const assets = { log, ...options.assets };
  const network = options.network === true || options.realNodes !== undefined;
  const controlPlane = await startControlPlane({ ...options, dir, assets, network });
  const stops = [() => controlPlane.stop()];
  const stop = async () => {
    for (const end of stops.reverse()) await end();
    await rm(dir, { recursive: true, force: true });
  };
  try {
    return await withNodes(controlPlane, options, { assets, stops, stop });
  } catch (error) {
    await stop();
    throw error;
  }
}

interface Parts {
  readonly assets: AssetOptions;
  readonly stops: (() => Promise<void>)[];
  readonly stop: () => Promise<void>;
}

async function withNodes(
  controlPlane: ControlPlane,
  options: TestClusterOptions,
  { assets, stops, stop }: Parts,
): Promise<TestCluster> {
  const kubectl = await kubectlFor(controlPlane.kubeconfigPath, assets);
  let realNodes: RealNodes | undefined;
  if (options.realNodes !== undefined) {
    const { realNodes: count, dns = false, volumes = false } = options;
    realNodes = await startRealNodes(controlPlane, { count, dns, volumes, assets });
    const started = realNodes;
    stops.push(() => started.stop());
  }
  if (options.fakeNodes !== undefined) {
    const { fakeNodes: count, nodeLeaseSeconds: leaseSeconds, allocatable } = options;
    const relay = options.relaysWatches === true ? await startWatchRelay(controlPlane) : undefined;
    stops.push(() => Promise.resolve(relay?.stop()));
    const nodes = { count, leaseSeconds, allocatable, assets, server: relay?.url };
    const fake = await startFakeNodes(controlPlane, nodes);
    stops.push(() => fake.stop());
  }
  return {
    ...controlPlane,
    kubectl,
    apply: (text) => applyText(kubectl, text, UNCHECKED),
    realNodes,
    stop,
  };
}
