import type { Rng } from '../../common/ports/rng.ts';
import { NODES } from '../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../common/schema/kubeObjects.ts';
import type { FakeApiServer } from '../support/fakeApiServer.ts';
import { Kubelets, type PodStep, type Workloads } from '../support/kubelets/kubelets.ts';
import { type Amounts, amountsOf, exceeds, NOTHING, plus, requestsOf, show } from './podFacts.ts';

/** Annotation of a Pod whose containers cannot be stopped, so that it stays in Terminating. */
export const NEVER_STOPS = 'sim.mezzo.dev/never-stops';
/** Annotation of a Pod that stays Pending on its node, as with a wrong image. */
export const FAILS_TO_START = 'sim.mezzo.dev/fails-to-start';
/** Annotation of a Pod that every kubelet rejects with `UnexpectedAdmissionError` and this text. */
export const REJECTED_WITH = 'sim.mezzo.dev/rejected-with';
const DAY_MS = 86_400_000;

/** A Ready node lets each new program, or each with GPUs, exit with 1 after 5 s. Or it rejects each Pod with GPUs. */
export type NodeDefect = 'failsPrograms' | 'failsGpuPrograms' | 'rejectsPods';

const usesGpus = ({ spec }: Pod): boolean =>
  Boolean(spec.containers[0]?.resources?.requests?.['nvidia.com/gpu']);

export const hasMetDefect = ({ status }: Pod): boolean =>
  status?.reason === 'UnexpectedAdmissionError' ||
  status?.containerStatuses?.[0]?.state?.terminated?.exitCode === 1;

interface Machine {
  defect?: NodeDefect | undefined;
  skewMs: number;
  readonly allocatable: Amounts;
}

/**
 * Kubelets with seeded delays and clock offsets. They admit a Pod only if it fits the allocatable
 * resources of its node. A Pod's environment variables say how it ends.
 */
export class SeededKubelets extends Kubelets {
  readonly #api: FakeApiServer;
  readonly #rng: Rng;
  readonly #machines: Map<string, Machine>;

  constructor(api: FakeApiServer, rng: Rng) {
    const machines = new Map<string, Machine>();
    super(api, seededWorkloads(rng, machines));
    this.#api = api;
    this.#rng = rng;
    this.#machines = machines;
  }

  get nodeNames(): readonly string[] {
    return [...this.#machines.keys()];
  }

  /** By how much the node's clock is ahead. */
  skewMsOf(name = ''): number {
    return this.#machines.get(name)?.skewMs ?? 0;
  }

  addNode(node: Node): void {
    const { name } = node.metadata;
    const allocatable = { ...NOTHING, ...amountsOf(node.status?.allocatable) };
    this.#machines.set(name, { skewMs: drawSkewMs(this.#rng), allocatable });
    this.#api.create(NODES, node, { by: `kubelet ${name}` });
  }

  /** Only the Pods that come afterwards see the new clock. */
  setSkew(name: string, skewMs: number): void {
    const machine = this.#machines.get(name);
    if (machine) machine.skewMs = skewMs;
  }

  setDefect(name: string, defect: NodeDefect | undefined): void {
    const machine = this.#machines.get(name);
    if (machine) machine.defect = defect;
  }

  override remove(name: string): void {
    super.remove(name);
    this.#machines.delete(name);
  }
}

const seededWorkloads = (rng: Rng, machines: ReadonlyMap<string, Machine>): Workloads => ({
  admission: {
    afterMs: () => 20 + rng.int(200),
    refusal(pod, admitted) {
      const { allocatable = NOTHING, defect } = machines.get(pod.spec.nodeName ?? '') ?? {};
      const isLost = defect === 'rejectsPods' && usesGpus(pod);
      const cause = isLost ? 'nvml: GPU is lost' : pod.metadata.annotations?.[REJECTED_WITH];
      if (cause)
        return {
          refused: 'UnexpectedAdmissionError',
          message: `Pod was rejected: Allocate failed due to ${cause}, which is unexpected`,
        };
      const total = [pod, ...admitted].map(requestsOf).reduce(plus);
      if (!exceeds(total, allocatable)) return undefined;
      return {
        refused: total.cpuMillis > allocatable.cpuMillis ? 'OutOfcpu' : 'OutOfmemory',
        message: `Pod was rejected: node has ${show(allocatable)}, needed ${show(total)}`,
      };
    },
  },
  startMs: (pod) => (pod.metadata.annotations?.[FAILS_TO_START] ? DAY_MS : 200 + rng.int(2500)),
  lifeOf(pod) {
    const { defect } = machines.get(pod.spec.nodeName ?? '') ?? {};
    const fails = defect === 'failsPrograms' || (defect === 'failsGpuPrograms' && usesGpus(pod));
    return fails ? [{ afterMs: 5000, exitCode: 1 }] : stepsOf(pod);
  },
  // Containers stop within the grace period, and occasionally at its very end.
  stopMs(pod, isAdmitted) {
    if (isAdmitted && pod.metadata.annotations?.[NEVER_STOPS] !== undefined) return undefined;
    const graceMs = (pod.metadata.deletionGracePeriodSeconds ?? 0) * 1000;
    const seconds = variableOf(pod, 'SIM_STOP_SECONDS');
    if (seconds !== undefined) return Math.min(graceMs, Number(seconds) * 1000);
    return rng.next() < 0.1 ? graceMs : Math.min(graceMs, 100 + rng.int(2000));
  },
  stopCode: () => (rng.next() < 0.3 ? 0 : 143),
  removeMs: () => 50 + rng.int(500),
  expireMs: () => 100 + rng.int(2000),
  skewMs: (node) => machines.get(node)?.skewMs,
});

/**
 * Picks a clock offset. Most are within a few seconds, but some are minutes off, as without NTP.
 */
function drawSkewMs(rng: Rng): number {
  const mostMs = rng.next() < 0.1 ? 120_000 : 2500;
  return rng.int(2 * mostMs + 1) - mostMs;
}

const variableOf = ({ spec }: Pod, variable: string): string | undefined =>
  spec.containers[0]?.env?.findLast(({ name }) => name === variable)?.value;

function stepsOf(pod: Pod): readonly PodStep[] {
  const { annotations = {} } = pod.metadata;
  const seconds =
    annotations['sim.mezzo.dev/duration-seconds'] ?? variableOf(pod, 'SIM_DURATION_SECONDS');
  const code = annotations['sim.mezzo.dev/exit-code'] ?? variableOf(pod, 'SIM_EXIT_CODE') ?? 0;
  return seconds === undefined ? [] : [{ afterMs: Number(seconds) * 1000, exitCode: Number(code) }];
}
