import type { Json } from '../wire/protobuf.ts';
import type { Fault, StreamHistory } from '../wrongServer.ts';

/** A fault, the rules that it breaks, and the failure text that those rules report. */
export interface Proof {
  /** A sentence that describes the server's faulty behaviour. */
  readonly wrong: string;
  /** Ids of the rules that the fault breaks. A trailing `*` matches any suffix. */
  readonly breaks: readonly string[];
  /**
   * Pattern that the failure text `expected …; got …` must match. If a rule fails for another
   * reason, the failure does not count as proof.
   */
  readonly report: RegExp;
  readonly fault: Fault;
}

/**
 * Changes the body of events of one type. An event may be dropped, or replaced by several events.
 */
export const events = (
  type: string,
  change: (body: Json, event: Json, passed: StreamHistory) => Json | readonly Json[],
): Fault => ({
  event(event, passed) {
    if (event['type'] !== type) return [event];
    const changed = change((event[type.toLowerCase()] ?? {}) as Json, event, passed);
    return Array.isArray(changed)
      ? (changed as readonly Json[])
      : [{ ...event, [type.toLowerCase()]: changed }];
  },
});

/** Drops all events of one type. */
export const silent = (type: string, from = 1): Fault =>
  events(type, (_body, event, { stream }) => (stream < from ? [event] : []));

/** Changes the status in updates of tasks. */
export const updates = (change: (status: Json, passed: StreamHistory) => Json): Fault =>
  events('UPDATE', ({ status }, _event, passed) => ({ status: change(status as Json, passed) }));

export const states = (from: string, to: string): Fault =>
  updates((status) => (status['state'] === from ? { ...status, state: to } : status));

/** Changes every offer. */
export const offers = (change: (offer: Json, passed: StreamHistory) => Json): Fault =>
  events('OFFERS', ({ offers: all }, _event, passed) => ({
    offers: (all as readonly Json[]).map((offer) => change(offer, passed)),
  }));

export const resources = (
  change: (resource: Json, passed: StreamHistory) => Json | readonly Json[],
): Fault =>
  offers((offer, passed) => ({
    ...offer,
    resources: (offer['resources'] as readonly Json[]).flatMap((resource) =>
      change(resource, passed),
    ),
  }));

/**
 * Rewrites the body of calls of one type before the server sees them. If `change` returns
 * undefined, the call is dropped.
 */
export const calls = (type: string, change: (body: Json) => Json | undefined): Fault => ({
  call(call) {
    if (call['type'] !== type) return call;
    const field = type.toLowerCase();
    const changed = change((call[field] ?? {}) as Json);
    return changed === undefined ? undefined : { ...call, [field]: changed };
  },
});

export const matches = (pattern: string, id: string): boolean =>
  pattern.endsWith('*') ? id.startsWith(pattern.slice(0, -1)) : pattern === id;
