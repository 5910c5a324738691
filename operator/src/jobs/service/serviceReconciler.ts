import { equalJson } from '../../../../common/model/hash.ts';
import { keyOf } from '../../../../common/model/keys.ts';
import type { Clock } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type ObjectKey } from '../../../../common/ports/kubeApi.ts';
import { SERVICES } from '../../../../common/schema/kubeKinds.ts';
import type { Service } from '../../../../common/schema/kubeObjects.ts';
import type { ServiceJobObject } from '../../../../common/schema/mezzoKinds.ts';
import { REFUSALS } from '../../runtime/refusalCodes.ts';
import type { ConditionValue } from '../../runtime/rules/conditions.ts';
import { instancesServiceOf } from '../../tasks/discovery.ts';
import { conditionOf, describeRefusal, notUpdated } from './serviceCondition.ts';
import type { OfferedPort, ServicePort } from './servicePorts.ts';
import {
  type Backends,
  DISCOVERABLE,
  portsInUse,
  servicesCheckMs,
  servicesOf,
} from './servicesOf.ts';

interface CachedResult {
  /** The input from which the Services were built. */
  readonly input: object;
  readonly untilMs: number;
  readonly condition: ConditionValue;
}

/** Creates and updates the Services of jobs. Never changes a Service that the job does not own. */
export class ServiceReconciler {
  readonly #kube: KubeApi;
  readonly #clock: Clock;
  /** The last result and its expiry time, by job key. */
  readonly #applied = new Map<string, CachedResult>();

  constructor(kube: KubeApi, clock: Clock) {
    this.#kube = kube;
    this.#clock = clock;
  }

  /**
   * Returns the condition about the job's Services; undefined if it has none.
   * Guarantees: an API server error is reported in the condition and not thrown, so the job runs
   * without its Services.
   */
  async reconcile(
    key: string,
    job: ServiceJobObject,
    backends: Backends,
  ): Promise<ConditionValue | undefined> {
    const { discovery } = job.spec;
    const before = this.#applied.get(key);
    const hadSome = job.status?.conditions?.some((entry) => entry.type === DISCOVERABLE) === true;
    const isEnabled = discovery?.enabled === true;
    if (!isEnabled && !hadSome && before === undefined) return undefined;
    const revisions = isEnabled ? portsInUse(backends) : [];
    const input = { uid: job.metadata.uid, generation: job.metadata.generation, revisions };
    const isFresh = before !== undefined && before.untilMs > this.#clock.monotonicMs();
    if (isFresh && equalJson(before.input, input)) return before.condition;
    const work = isEnabled ? this.#applyAll(job, revisions) : this.#removeAll(job);
    const condition = await work.catch((error: unknown) => {
      if (!isKubeError(error)) throw error;
      return notUpdated(isEnabled ? 'checked or updated' : 'deleted', error);
    });
    if (condition === undefined) this.#applied.delete(key);
    else {
      const untilMs = this.#clock.monotonicMs() + servicesCheckMs(condition);
      this.#applied.set(key, { input, untilMs, condition });
    }
    return condition;
  }

  /** Called when the job was deleted; its Services are deleted with it. */
  forget(key: string): void {
    this.#applied.delete(key);
  }

  async #find(key: ObjectKey): Promise<Service | undefined> {
    try {
      return await this.#kube.get<Service>(SERVICES, key);
    } catch (error) {
      if (isKubeError(error, 'notFound')) return undefined;
      throw error;
    }
  }

  async #applyAll(
    job: ServiceJobObject,
    revisions: readonly (readonly OfferedPort[])[],
  ): Promise<ConditionValue> {
    const found = await Promise.all(keysOf(job).map((key) => this.#find(key)));
    const current = found.find((service) => isOwnedBy(service, job))?.spec.ports ?? [];
    const services = servicesOf(job, revisions, current);
    const foreign: string[] = [];
    const refusals: string[] = [];
    for (const service of services) {
      const { name } = service.metadata;
      const existing = found.find((other) => other?.metadata.name === name);
      try {
        if (existing === undefined || isOwnedBy(existing, job))
          await this.#apply(service, existing);
        else foreign.push(name);
      } catch (error) {
        if (!isKubeError(error, ...REFUSALS)) throw error;
        const outcome =
          existing === undefined
            ? 'was refused'
            : 'keeps its former ports, which new instances may lack; the update was refused';
        refusals.push(`Service ${name} ${outcome}: ${describeRefusal(error)}`);
      }
    }
    const hasPorts = services.some(({ spec }) => spec.ports !== undefined);
    return conditionOf(job, { foreign, refusals, hasPorts });
  }

  async #apply(wanted: Service, found: Service | undefined): Promise<void> {
    const key = keyOf(wanted);
    if (found === undefined) {
      await this.#kube.create(SERVICES, wanted);
      return;
    }
    const isHeadless = (service: Service): boolean => service.spec.clusterIP === 'None';
    if (isHeadless(found) !== isHeadless(wanted)) {
      // A Service cannot switch to or from headless, so it is recreated.
      await this.#kube.delete(SERVICES, key, uidOf(found));
      await this.#kube.create(SERVICES, wanted);
      return;
    }
    const { ports = [], selector } = wanted.spec;
    const isAlike =
      equalJson(found.spec.selector, selector) &&
      equalJson((found.spec.ports ?? []).map(portFields), ports.map(portFields));
    if (!isAlike)
      await this.#kube.patch(SERVICES, key, 'json', [
        { op: 'add', path: '/spec/selector', value: selector },
        { op: 'add', path: '/spec/ports', value: ports },
      ]);
  }

  async #removeAll(job: ServiceJobObject): Promise<undefined> {
    for (const key of keysOf(job)) {
      const found = await this.#find(key);
      if (found !== undefined && isOwnedBy(found, job))
        await this.#kube.delete(SERVICES, key, uidOf(found));
    }
  }
}

const keysOf = ({ metadata: { name, namespace = '' } }: ServiceJobObject): readonly ObjectKey[] =>
  [name, instancesServiceOf(name)].map((service) => ({ name: service, namespace }));

const uidOf = ({ metadata: { uid } }: Service): { readonly uid?: string } =>
  uid === undefined ? {} : { uid };

const isOwnedBy = (service: Service | undefined, { metadata }: ServiceJobObject): boolean =>
  service?.metadata.ownerReferences?.some(({ uid }) => uid === metadata.uid) === true;

/**
 * Returns the port's comparable fields, without those the API server adds (such as the node port).
 */
const portFields = ({ name, port, targetPort, protocol = 'TCP' }: ServicePort) => ({
  name,
  port,
  targetPort,
  protocol,
});
