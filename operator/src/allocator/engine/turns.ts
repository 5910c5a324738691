import {
  type AgentId,
  type FrameworkId,
  JOBS_FRAMEWORK,
  type RolePath,
} from '../../../../common/model/ids.ts';
import { createSeededRng } from '../../../../common/model/seededRng.ts';
import type { Division } from '../division.ts';
import type { Client, Stage, TurnOptions } from '../types.ts';
import { filterRows } from './columns.ts';
import type { Core } from './core.ts';
import { leaveRole } from './enterFramework.ts';
import type { PoolSums } from './poolTable.ts';
import { NONE } from './roleTree.ts';
import { dueRows, inSeededOrder, untaintedFirst } from './run.ts';

type Turns = TurnOptions & { readonly divide: Division };

/** Returns the client of Mezzo's own scheduler in a role. It is eligible only during `takeTurns`. */
export function ownClient(core: Core, role: RolePath): number {
  const client = core.clientOf(JOBS_FRAMEWORK, role);
  const framework = core.ledger.clients.framework[client];
  if (framework === undefined || framework.roles.has(role)) return client;
  framework.known = true;
  framework.capabilities = { revocable: true, gpu: true };
  framework.roles.add(role);
  core.refreshHandles(client);
  return client;
}

/** Forgets the number of turns in each role in which the scheduler has no pending task. */
export function leaveIdleRoles(core: Core, pending: ReadonlySet<string>): void {
  const framework = core.ledger.frameworks.get(JOBS_FRAMEWORK);
  for (const role of framework?.roles ?? [])
    if (!pending.has(role) && framework?.roles.delete(role)) leaveRole(core, framework, role);
}

/**
 * Serves all clients by their shares of one pool, while Mezzo's own scheduler has tasks to try:
 * first those with unmet guarantees, then all. In its turn the scheduler places one task, and an
 * external framework is offered one due agent, or takes a part of it (`Division`). Each turn is
 * charged before the next is chosen.
 * Output: false if the scheduler stopped early.
 */
export function takeTurns(core: Core, options: Turns): boolean {
  const own = new Set(options.roles.map((role) => ownClient(core, role)));
  const rng = createSeededRng(String(options.seed));
  // A shared volume is offered once in each run.
  core.ledger.run++;
  core.cycle.start(rng);
  const pool = core.ledger.pools.find(options.pool);
  core.cycle.enterPool(pool);
  for (const client of own) setEligible(core, client, true);
  chargeScrap(core, options, -1);
  const hasUnmet = core.ledger.quota.hasUnmet() || pool?.quota.hasUnmet();
  const stages: Stage[] = hasUnmet ? ['guarantees', 'rest'] : ['rest'];
  const isComplete = stages.every((stage) => {
    const offerTo = offersIn(core, pool, { ...options, rng });
    return serve(core, stage, { ...options, own, offerTo, pool });
  });
  chargeScrap(core, options, 1);
  for (const client of own) setEligible(core, client, false);
  return isComplete;
}

/** Takes the unanswered `Scrap` out of the shares, or puts it back. Quotas count it all the time. */
function chargeScrap(core: Core, { scrap }: Turns, sign: 1 | -1): void {
  const { agents, pools } = core.ledger;
  for (const { framework, role, agent, resources } of scrap?.unanswered ?? []) {
    const [client, row] = [core.findClient(framework, role), agents.find(agent)];
    if (client !== undefined && row !== undefined)
      core.ledger.chargeClient(client, core.read(resources), 0, sign, pools.of(row));
  }
}

interface Clients extends Pick<TurnOptions, 'ask' | 'defers' | 'yieldsTo'> {
  /** The clients of the scheduler that have tasks left to try. */
  readonly own: Set<number>;
  readonly pool: PoolSums | undefined;
  readonly offerTo: OfferTo;
}

/** Gives a framework its turn. `passesRival` is asked once its offer is charged. */
type OfferTo = (client: number, passesRival: () => boolean) => boolean;

function serve(core: Core, stage: Stage, clients: Clients): boolean {
  const { own, offerTo, ask, defers, yieldsTo, pool } = clients;
  const { cycle, ledger } = core;
  const passed = new Set<number>();
  const roleOf = (client: number) => ledger.clients.paths[client] as RolePath;
  const clientAt = (row: number): Client => ({
    role: roleOf(row),
    framework: own.has(row) ? undefined : (ledger.clients.shares.names[row] as FrameworkId),
  });
  const isCandidate = (row: number): boolean =>
    !passed.has(row) && !(stage === 'rest' && defers(clientAt(row)));
  const firstOf = (some: readonly Client[], by: Stage): number => {
    const isListed = ({ role, framework }: Client): boolean =>
      some.some((each) => each.role === role && each.framework === framework);
    if (some.length === 0) return NONE;
    return cycle.first(by, (row) => !passed.has(row) && isListed(clientAt(row)));
  };
  /** Returns the client of the cycle's last search, and the stage by which it has the turn. */
  const next = (): readonly [number, Stage] => {
    const first = cycle.first(stage, isCandidate);
    const ahead = (first !== NONE && yieldsTo?.(clientAt(first), stage)) || [];
    if (ahead.length === 0) return [first, stage];
    for (const by of new Set<Stage>([stage, 'rest'])) {
      const client = firstOf(ahead, by);
      if (client !== NONE) return [client, by];
    }
    return [cycle.first(stage, (row) => row === first), stage];
  };
  /** Whether the scheduler would have a turn in another role before the framework's next turn. */
  const passesRival = (client: number): boolean => {
    const isRival = (row: number) => own.has(row) && roleOf(row) !== roleOf(client);
    const first = cycle.first(stage, (row) => row === client || (isRival(row) && isCandidate(row)));
    return isRival(
      first === NONE ? cycle.first('rest', (row) => row === client || isRival(row)) : first,
    );
  };
  while (own.size > 0 || firstOf(yieldsTo?.() ?? [], stage) !== NONE) {
    const [client, by] = next();
    if (client === NONE) break;
    if (!own.has(client)) {
      if (!offerTo(client, () => own.size > 0 && passesRival(client))) passed.add(client);
      continue;
    }
    const answer = ask(roleOf(client), by === 'guarantees' ? cycle.guaranteeRoom() : undefined);
    if (answer === 'stop') return false;
    if (answer === 'missed') continue;
    if (answer === 'placed') ledger.addCount(client, 1, pool);
    else if (stage === 'guarantees') passed.add(client);
    else if (own.delete(client)) setEligible(core, client, false);
  }
  return true;
}

/** Returns a function that offers a client the next due agent that it can use, if there is one. */
function offersIn(
  core: Core,
  pool: PoolSums | undefined,
  options: Turns & { readonly rng: ReturnType<typeof createSeededRng> },
): OfferTo {
  const { rng, offered, onOffer, divide, scrap } = options;
  const { agents, clients, pools } = core.ledger;
  const isInPool = (agent: number): boolean => pools.of(agent) === pool;
  const cursors = new Map<number, number>();
  let order: Int32Array | undefined;
  return (client, passesRival) => {
    order ??= untaintedFirst(core, inSeededOrder(core, filterRows(dueRows(core), isInPool), rng));
    const framework = clients.shares.names[client] as FrameworkId;
    const role = clients.paths[client] as RolePath;
    const key = `${framework} ${role}`;
    const before = offered.get(key) ?? new Set();
    for (let at = cursors.get(client) ?? 0; at < order.length; at++) {
      const row = order[at] as number;
      const agent = agents.ids[row] as AgentId;
      if (before.has(agent)) continue;
      const offer = core.cycle.offerTo(
        client,
        row,
        (resources) => scrap?.includes({ framework, role, agent, resources }) === true,
      );
      if (offer === undefined) continue;
      const use = divide(offer, passesRival());
      if (use === 'offer') {
        onOffer(offer);
        offered.set(key, before.add(offer.agent));
      }
      cursors.set(client, use === 'part' ? at : at + 1);
      return true;
    }
    return false;
  };
}

function setEligible({ ledger: { clients, roles } }: Core, client: number, isEligible: boolean) {
  clients.setEligible(client, isEligible);
  roles.addEligible(clients.role[client] as number, isEligible ? 1 : -1);
}
