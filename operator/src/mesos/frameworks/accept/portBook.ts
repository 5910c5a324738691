import type { AgentId, FrameworkId, OfferId } from '../../../../../common/model/ids.ts';
import type { Clock } from '../../../../../common/ports/clock.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import type { WireOffer } from '../../../../../common/schema/mesos/event.ts';
import { hasPodEnded } from '../../../tasks/containerFacts.ts';
import { executorViewOf } from '../executor/executorRecord.ts';
import type { PortRange } from '../pod/podConfig.ts';
import { hostPortsOf, minus, without } from '../pod/portRanges.ts';
import { PORTS } from '../pod/ports.ts';

/** Name of the index that has, by agent, the Pods for which `mayHavePorts` is true. */
export const WITH_PORTS = 'withPorts';

export const mayHavePorts = (pod: Pod): boolean =>
  hostPortsOf(pod).length > 0 || executorViewOf(pod) !== undefined;

export interface PortBookOptions {
  /** Ports offered on every agent; must not overlap other uses, such as NodePort services. */
  readonly range: PortRange | undefined;
  readonly clock: Clock;
  /** The Pods on the agent that may have ports, including those that are not tasks. */
  readonly podsOn: (agent: AgentId) => readonly Pod[];
  /** Ports held by the tasks in an executor's Pod, whether or not the Pod's spec lists them. */
  readonly portsInExecutor: (pod: Pod) => readonly number[];
  readonly isOutstanding: (framework: FrameworkId, offer: OfferId) => boolean;
}

interface OfferedPorts {
  readonly framework: FrameworkId;
  readonly offer: OfferId;
  readonly agent: AgentId;
  readonly ranges: readonly PortRange[];
}

interface PortHold {
  readonly ports: ReadonlySet<number>;
  readonly untilMs: number;
}

/** Maximum time from an accepted launch until its Pod is in the cache. */
const HOLD_MS = 60_000;

/** Ports available to the tasks of one ACCEPT call. */
export interface OpenPorts {
  ranges(): readonly PortRange[];
  /** Marks the ports of this Pod as taken for the following tasks. */
  claim(pod: Pod): void;
  /**
   * Holds the claimed ports until the Pods are in the cache. Called once the ACCEPT has succeeded.
   */
  keep(agent: AgentId): void;
}

/**
 * Assigns the ports of agents to offers: as in Mesos, an offer contains all free ports, and no port
 * is in two offers. Kept in memory only, like offers; ports in use are read from the Pods.
 */
export class PortBook {
  readonly #options: PortBookOptions;
  readonly #given = new Map<OfferId, OfferedPorts>();
  readonly #givenOn = new Map<AgentId, readonly OfferedPorts[]>();
  readonly #held = new Map<AgentId, PortHold[]>();

  constructor(options: PortBookOptions) {
    this.#options = options;
  }

  /** Adds the free ports of the agent to the offer. */
  onto(wire: WireOffer, framework: FrameworkId, offer: { id: OfferId; agent: AgentId }): WireOffer {
    const ranges = this.#freeOn(offer.agent);
    if (ranges.length === 0) return wire;
    const given: OfferedPorts = { framework, offer: offer.id, agent: offer.agent, ranges };
    this.#given.set(offer.id, given);
    this.#givenOn.set(offer.agent, [...(this.#givenOn.get(offer.agent) ?? []), given]);
    const hasRoles = wire.resources.some((offered) => offered.role !== undefined);
    const { allocation_info } = wire;
    const resource = {
      name: PORTS,
      type: 'RANGES',
      ranges: { range: ranges },
      ...(hasRoles ? { role: '*' } : {}),
      ...(allocation_info === undefined ? {} : { allocation_info }),
    } as const;
    return { ...wire, resources: [...wire.resources, resource] };
  }

  /** The ports in an open offer. */
  in(offer: OfferId): readonly PortRange[] {
    return this.#given.get(offer)?.ranges ?? [];
  }

  open(offers: readonly OfferId[]): OpenPorts {
    const ranges = offers.flatMap((offer) => this.#given.get(offer)?.ranges ?? []);
    const claimed = new Set<number>();
    return {
      ranges: () => without(ranges, claimed),
      claim: (pod) => {
        for (const port of this.#portsOf(pod)) claimed.add(port);
      },
      keep: (agent) => {
        // These offers have ended.
        for (const offer of offers) this.#given.delete(offer);
        if (claimed.size === 0) return;
        const untilMs = this.#options.clock.monotonicMs() + HOLD_MS;
        this.#held.set(agent, [...(this.#held.get(agent) ?? []), { ports: claimed, untilMs }]);
      },
    };
  }

  #freeOn(agent: AgentId): readonly PortRange[] {
    const { range, podsOn, isOutstanding, clock } = this.#options;
    if (range === undefined) return [];
    let free: readonly PortRange[] = [range];
    const open = (this.#givenOn.get(agent) ?? []).filter(
      (grant) => this.#given.has(grant.offer) && isOutstanding(grant.framework, grant.offer),
    );
    for (const { offer } of this.#givenOn.get(agent) ?? []) this.#given.delete(offer);
    for (const grant of open) {
      this.#given.set(grant.offer, grant);
      free = minus(free, grant.ranges);
    }
    if (open.length === 0) this.#givenOn.delete(agent);
    else this.#givenOn.set(agent, open);
    const nowMs = clock.monotonicMs();
    const held = (this.#held.get(agent) ?? []).filter((hold) => hold.untilMs > nowMs);
    if (held.length === 0) this.#held.delete(agent);
    else this.#held.set(agent, held);
    const taken = new Set(held.flatMap((hold) => [...hold.ports]));
    for (const pod of podsOn(agent)) for (const port of this.#portsOf(pod)) taken.add(port);
    return without(free, taken);
  }

  /** Host ports of a Pod; none once it has ended. */
  #portsOf(pod: Pod): readonly number[] {
    return hasPodEnded(pod) ? [] : [...hostPortsOf(pod), ...this.#options.portsInExecutor(pod)];
  }
}
