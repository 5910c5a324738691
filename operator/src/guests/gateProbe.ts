import { NAMESPACE_ADMIT } from '../../../common/model/guest.ts';
import type { SelfChecks } from '../../../common/schema/http/operatorHealth.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { errorFields } from '../../../common/system/errors.ts';
import { hasAdmissionGate } from '../tasks/admittedAs.ts';
import { RESTRICTED_CONTAINER, RESTRICTED_POD } from '../tasks/buildTaskPod.ts';
import type { GuestTools } from './guestTools.ts';

/** `inconclusive`: the Pod was refused for a reason other than the gate, such as a ResourceQuota. */
export type GateProbeResult = NonNullable<SelfChecks['gate']>;

export interface GateProbeOptions extends Pick<GuestTools, 'kube' | 'log'> {
  readonly onResult: (result: GateProbeResult) => void;
  /** The operator's own namespace, whose Pods are never gated. */
  readonly namespace: string;
  /** The image of the test Pod. It is never pulled, but the cluster's policies must allow it. */
  readonly image: string;
}

interface Attempt {
  readonly result: GateProbeResult;
  readonly namespace?: string;
  readonly error?: string;
  readonly stack?: string;
}

export const GATE_PROBE_INTERVAL_MS = 30_000;
/** The chart's policy pod-rules allows the operator a dry run of a Pod with this name. */
const PROBE_NAME = 'mezzo-gate-probe';
/** The API server names the webhook when it refuses a Pod because the call failed. */
const WEBHOOK_NAME = 'gate.mezzo.dev';
const MAX_ATTEMPTS = 3;

const LOG_LINES = {
  gated: { level: 'info', message: 'the gate works: a new Pod waits for Mezzo' },
  failed: {
    level: 'error',
    message:
      'the gate fails: new Pods pass without it or are refused; see docs/guide/alerts.md#mezzogatefails',
  },
  inconclusive: {
    level: 'warn',
    message: 'the gate cannot be tested: the dry run of a Pod failed for another reason',
  },
} as const satisfies Record<GateProbeResult, object>;

/**
 * Tests the gate from outside: creates a Pod in an admitted namespace as a dry run, and checks that
 * it comes back gated. The API server ignores a failed webhook, so nothing else would notice.
 */
export class GateProbe {
  readonly #options: GateProbeOptions;
  /** Position in the list of namespaces. It moves past those that refuse the Pod. */
  #position = 0;
  #lastResult: GateProbeResult | undefined;

  constructor(options: GateProbeOptions) {
    this.#options = options;
  }

  /** Reports nothing while no namespace is admitted. Never rejects. */
  async run(): Promise<void> {
    const attempt = await this.#tryNamespaces().catch(
      (error: unknown): Attempt => ({ result: 'inconclusive', ...errorFields(error) }),
    );
    if (attempt === undefined) return;
    const { result, ...fields } = attempt;
    const { level, message } = LOG_LINES[result];
    if (result === 'failed' || result !== this.#lastResult)
      this.#options.log[level](message, fields);
    this.#lastResult = result;
    this.#options.onResult(result);
  }

  async #tryNamespaces(): Promise<Attempt | undefined> {
    const { kube, namespace: own } = this.#options;
    const { items } = await kube.list(NAMESPACES, { labelSelector: `${NAMESPACE_ADMIT}=true` });
    const names = items
      .filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      .map(({ metadata }) => metadata.name)
      .filter((name) => name !== own && !name.startsWith('kube-'));
    const start = this.#position % names.length;
    let attempt: Attempt | undefined;
    for (const name of [...names.slice(start), ...names.slice(0, start)].slice(0, MAX_ATTEMPTS)) {
      attempt = await this.#tryIn(name);
      if (attempt.result !== 'inconclusive') break;
      this.#position += 1;
    }
    return attempt;
  }

  async #tryIn(namespace: string): Promise<Attempt> {
    const { kube, image } = this.#options;
    try {
      const pod = await kube.create(PODS, probePod(namespace, image), { dryRun: true });
      return { result: hasAdmissionGate(pod) ? 'gated' : 'failed', namespace };
    } catch (thrown) {
      const fields = errorFields(thrown);
      return {
        result: fields.error.includes(WEBHOOK_NAME) ? 'failed' : 'inconclusive',
        namespace,
        ...fields,
      };
    }
  }
}

/** The Pod passes Pod Security `restricted`, and a ResourceQuota that needs requests and limits. */
function probePod(namespace: string, image: string): Pod {
  const nothing = { cpu: '0', memory: '0' };
  const securityContext = { ...RESTRICTED_POD.securityContext, ...RESTRICTED_CONTAINER };
  const resources = { requests: nothing, limits: nothing };
  return {
    metadata: { name: PROBE_NAME, namespace },
    spec: {
      automountServiceAccountToken: false,
      containers: [{ name: 'probe', image, resources, securityContext }],
    },
  };
}
