import { randomUUID } from 'node:crypto';
import { Mismatch, shown } from './mismatch.ts';
import {
  bodyOf,
  CONTENT_TYPE,
  headersOf,
  PATH,
  Session,
  type Target,
  type Wire,
} from './session.ts';
import { exchange, type WireResponse } from './wire/exchange.ts';
import type { Json } from './wire/protobuf.ts';

export interface Rule {
  /** `section/name`. */
  readonly id: string;
  /** A sentence that states the required behaviour. */
  readonly title: string;
  /** Encodings in which the rule runs. Defaults to both. */
  readonly wires?: readonly Wire[];
  /**
   * Set if the rule checks a completed framework. A master remembers only the last few completed
   * frameworks, so only similar rules may run concurrently.
   */
  readonly completes?: true;
  /** Set if the rule uses offers. Such a rule gets its own agent. */
  readonly offers?: true;
  /**
   * Set if the rule changes cluster-wide state (a schedule, weights or quota), so no other rule may
   * run concurrently.
   */
  readonly everywhere?: true;
  /**
   * Prerequisite of the rule: agents that run processes, an authenticated caller, or an endpoint
   * that rejects anonymous callers.
   */
  readonly needs?: 'execution' | 'token' | 'refusesUnknown';
  readonly run: (context: Context) => Promise<void>;
}

export const sectionOf = (rule: Pick<Rule, 'id'>): string => rule.id.split('/')[0] ?? '';

/**
 * Tries a query up to four times, because a master that has just started may ignore queries about
 * objects that it does not know yet.
 */
export async function askAgain<T>(question: () => Promise<T>): Promise<T> {
  for (let turn = 0; ; turn += 1) {
    try {
      return await question();
    } catch (error) {
      if (turn === 3) throw error;
    }
  }
}

export interface Settings {
  readonly target: Target;
  /** Three roles: the first for single-role frameworks, and two more for multi-role frameworks. */
  readonly roles: readonly [string, string, string];
}

interface OfferConstraints {
  readonly role_constraints: {
    readonly [role: string]: {
      readonly groups: readonly { readonly attribute_constraints: readonly Json[] }[];
    };
  };
}

const rolesOf = (info: Json): readonly string[] =>
  (info['roles'] as readonly string[] | undefined) ?? [info['role'] as string];

/** The part of the cluster that is assigned to a rule. */
export interface Place {
  /** True if the rule's frameworks receive offers. Otherwise they suppress offers. */
  readonly takesOffers: boolean;
  /**
   * If set, the frameworks receive offers only from the agent on this host. Otherwise they receive
   * offers from all agents.
   */
  readonly host?: string | undefined;
}

/** The context in which a rule runs. Everything opened through it is closed after the rule. */
export class Context {
  readonly wire: Wire;
  readonly settings: Settings;
  readonly sessions: Session[] = [];
  /** Distinguishes the reservations of this run from those left by other runs. */
  readonly mark = randomUUID().slice(0, 8);
  readonly #place: Place;

  constructor(settings: Settings, wire: Wire, place: Place) {
    this.settings = settings;
    this.wire = wire;
    this.#place = place;
  }

  get target(): Target {
    return this.settings.target;
  }

  get role(): string {
    return this.settings.roles[0];
  }

  get roles(): readonly [string, string] {
    return [this.settings.roles[1], this.settings.roles[2]];
  }

  /** Returns a FrameworkInfo that every server accepts. */
  info(more: Json = {}): Json {
    return { user: 'root', name: 'conformance', role: this.role, ...more };
  }

  /** Returns the FrameworkInfo of a multi-role framework that uses the newer reservation format. */
  multiRole(more: Json = {}): Json {
    const capabilities = ['MULTI_ROLE', 'RESERVATION_REFINEMENT', 'PARTITION_AWARE'];
    return {
      user: 'root',
      name: 'conformance',
      roles: this.roles,
      capabilities: capabilities.map((type) => ({ type })),
      ...more,
    };
  }

  subscribeCall(info: Json, more: Json = {}): Json {
    const id = info['id'];
    return {
      type: 'SUBSCRIBE',
      ...(id === undefined ? {} : { framework_id: id }),
      subscribe: {
        framework_info: info,
        ...this.#quiet(info),
        ...more,
        ...this.#onOneHost(info, more),
      },
    };
  }

  /** Sends UPDATE_FRAMEWORK, keeping the framework restricted to this rule's agent. */
  async update(session: Session, info: Json, more: Json = {}): Promise<number> {
    const framework_info = { ...info, id: { value: session.frameworkId } };
    const body = { framework_info, ...more, ...this.#onOneHost(info, more) };
    return (await session.send('UPDATE_FRAMEWORK', body)).status;
  }

  /** Suppresses all roles if the rule needs no offers, so that other rules get the offers. */
  #quiet(info: Json): Json {
    return this.#place.takesOffers ? {} : { suppressed_roles: rolesOf(info) };
  }

  /** Adds an offer constraint for this rule's agent to the constraints that the rule is testing. */
  #onOneHost(info: Json, more: Json): Json {
    const { host } = this.#place;
    if (host === undefined) return {};
    const predicate = { text_equals: { value: host } };
    const here = { selector: { pseudoattribute_type: 'HOSTNAME' }, predicate };
    const asked = (more['offer_constraints'] as OfferConstraints | undefined)?.role_constraints;
    const constraintsOf = (role: string): Json => ({
      groups: (asked?.[role]?.groups ?? [{ attribute_constraints: [] }]).map((group) => ({
        attribute_constraints: [...group.attribute_constraints, here],
      })),
    });
    const each = rolesOf(info).map((role) => [role, constraintsOf(role)]);
    return { offer_constraints: { role_constraints: Object.fromEntries(each) } };
  }

  /** Sends SUBSCRIBE and checks nothing. */
  async open(call: Json, more: Parameters<typeof Session.open>[3] = {}): Promise<Session> {
    const session = await Session.open(this.target, this.wire, call, more);
    this.sessions.push(session);
    return session;
  }

  /** Subscribes. Any event other than SUBSCRIBED fails the rule. */
  async subscribe(info: Json = this.info(), more: Json = {}): Promise<Session> {
    const session = await this.open(this.subscribeCall(info, more));
    await session.next('SUBSCRIBED', (event) => event.type === 'SUBSCRIBED');
    return session;
  }

  /**
   * Expects a subscription to be rejected: status 200, one matching ERROR event, and then the end
   * of the stream.
   */
  async refused(info: Json, more: Json = {}): Promise<string> {
    const session = await this.open(this.subscribeCall(info, more));
    if (session.response.status !== 200)
      throw new Mismatch(
        '200 with one ERROR event',
        `${session.response.status} ${shown(session.response.body.toString('utf8'))}`,
      );
    const first = await session.next('an event', () => true);
    if (first.type !== 'ERROR') throw new Mismatch('an ERROR event first', shown(first));
    await session.expectEnd('ERROR');
    return first.error?.message ?? '';
  }

  /** Sends an arbitrary request to the scheduler endpoint. */
  async post(request: {
    readonly method?: string;
    readonly path?: string;
    readonly headers?: { readonly [name: string]: string | undefined };
    readonly call?: Json;
    readonly body?: Buffer;
  }): Promise<WireResponse> {
    const body = request.body ?? (request.call && bodyOf(this.wire, request.call));
    return await exchange(this.target.url, {
      method: request.method ?? 'POST',
      path: request.path ?? PATH,
      headers: headersOf(this.target, {
        'Content-Type': CONTENT_TYPE[this.wire],
        ...request.headers,
      }),
      body,
    });
  }

  /** Sends a request and checks only its status code. */
  async expectStatus(expected: number, request: Parameters<Context['post']>[0]): Promise<void> {
    const response = await this.post(request);
    if (response.status !== expected)
      throw new Mismatch(
        String(expected),
        `${response.status} ${shown(response.body.toString('utf8'))}`,
      );
  }

  /** Sends a SUBSCRIBE that must fail with the expected status instead of opening a stream. */
  async expectSubscribeStatus(
    expected: number,
    call: Json,
    headers: { readonly [name: string]: string | undefined } = {},
  ): Promise<void> {
    const session = await this.open(call, { headers });
    if (session.response.status !== expected)
      throw new Mismatch(String(expected), String(session.response.status));
  }

  unknownId(): Json {
    return { value: `conformance-unknown-${randomUUID()}` };
  }

  async end(): Promise<void> {
    await Promise.all(this.sessions.map((openSession) => openSession.end().catch(() => undefined)));
  }
}
