import { Mismatch, shown, Unsuited } from './mismatch.ts';
import { Context, type Place, type Rule, type Settings, sectionOf } from './rule.ts';
import { hasRoom, releaseMarked } from './rules/operations.ts';
import type { Wire } from './session.ts';

export interface Outcome {
  readonly rule: string;
  readonly section: string;
  readonly title: string;
  readonly wire: Wire;
  readonly kind: 'passed' | 'failed' | 'skipped';
  readonly expected?: string;
  readonly got?: string;
  /** Why the rule was skipped. */
  readonly reason?: string;
  readonly tookMs: number;
}

export interface SuiteOptions extends Settings {
  readonly rules: readonly Rule[];
  /** True if agents start no processes. Rules that need a command to finish are then skipped. */
  readonly agentsPretend: boolean;
  /** Whether to release the reservations that failed rules left behind. Defaults to true. */
  readonly cleansUp?: boolean;
  readonly onOutcome?: (outcome: Outcome) => void;
}

/** Concurrency limit for rules that need no offers. */
const SIDE_BY_SIDE = 8;
/** A rule that takes longer than this is considered hung. */
const RULE_MS = 180_000;
const PATIENCE_MS = 20_000;
const WIRES: readonly Wire[] = ['json', 'protobuf'];

const QUIET: Place = { takesOffers: false };

interface Job {
  readonly rule: Rule;
  readonly wire: Wire;
}

/**
 * Concurrency classes. Rules of one class may run concurrently, and the classes run sequentially.
 */
const KINDS = ['sideBySide', 'completes', 'oneAgent', 'everywhere'] as const;
type Kind = (typeof KINDS)[number];

function kindOf({ rule }: Job): Kind {
  if (rule.everywhere === true) return 'everywhere';
  if (rule.offers === true) return 'oneAgent';
  return rule.completes === true ? 'completes' : 'sideBySide';
}

/** Runs the rules in each encoding. Returns the outcomes in order of completion. */
export async function runSuite(options: SuiteOptions): Promise<readonly Outcome[]> {
  const outcomes: Outcome[] = [];
  const jobs = WIRES.flatMap((wire) =>
    options.rules
      .filter((rule) => rule.wires === undefined || rule.wires.includes(wire))
      .map((rule) => ({ rule, wire })),
  );
  for (const kind of KINDS) {
    const queue = jobs.filter((job) => kindOf(job) === kind);
    if (queue.length === 0) continue;
    const runAt = async (host?: string): Promise<void> => {
      for (let job = queue.shift(); job !== undefined; job = queue.shift()) {
        const place = { takesOffers: job.rule.offers === true, host };
        const outcome = await runRule(options, job, place);
        outcomes.push(outcome);
        options.onOutcome?.(outcome);
      }
    };
    await Promise.all((await placesFor(kind, options)).map(runAt));
  }
  if (options.cleansUp !== false) await cleanUp(options);
  return outcomes;
}

/**
 * Returns one entry for each rule of this kind that may run concurrently. An entry is a host for
 * that rule alone, or undefined for any host.
 */
async function placesFor(kind: Kind, settings: Settings): Promise<readonly (string | undefined)[]> {
  if (kind === 'everywhere') return [undefined];
  if (kind !== 'oneAgent') return Array.from({ length: SIDE_BY_SIDE }, () => undefined);
  const hosts = await hostsWithRoom(settings).catch(() => []);
  return hosts.length > 1 ? hosts : [undefined];
}

/**
 * Returns the hosts of agents that have enough capacity for any rule. Returns only one host if the
 * endpoint cannot restrict a framework's offers to a requested host, because each rule then needs
 * all offers to itself.
 */
async function hostsWithRoom(settings: Settings): Promise<readonly string[]> {
  const hostsAt = async (host?: string): Promise<readonly string[]> => {
    const context = new Context(settings, 'json', { takesOffers: true, host });
    try {
      const session = await context.subscribe();
      const first = await session.offer({}, PATIENCE_MS, hasRoom);
      await session.collect(1_500);
      return [first, ...session.offers.filter(hasRoom)].map((candidate) => candidate.hostname);
    } finally {
      await context.end();
    }
  };
  const hosts = [...new Set(await hostsAt())];
  const [firstHost] = hosts;
  const kept = hosts.length > 1 ? await hostsAt(firstHost) : [];
  return kept.every((host) => host === firstHost) ? hosts : hosts.slice(0, 1);
}

/** Whether the endpoint serves callers without credentials, as a local cluster does on loopback. */
async function servesUnknown({ target, roles }: Settings): Promise<boolean> {
  const unknown = { ...target, authorization: undefined };
  const response = await new Context({ target: unknown, roles }, 'json', QUIET).post({
    method: 'GET',
    path: '/frameworks',
  });
  return response.status === 200;
}

/** Returns why a rule cannot run against this endpoint, or undefined if it can. */
async function outOfReach(options: SuiteOptions, { needs }: Rule): Promise<string | undefined> {
  const isKnown = options.target.authorization !== undefined;
  switch (needs) {
    case 'execution':
      return options.agentsPretend ? 'agents here start no processes' : undefined;
    case 'token':
      return isKnown ? undefined : 'it needs a caller with credentials (--token or --basic)';
    case 'refusesUnknown':
      return isKnown && !(await servesUnknown(options))
        ? undefined
        : 'the endpoint serves callers without credentials, or none were given';
    case undefined:
      return undefined;
  }
}

export async function runRule(
  options: SuiteOptions,
  { rule, wire }: Job,
  place: Place,
): Promise<Outcome> {
  const about = { rule: rule.id, section: `§${sectionOf(rule)}`, title: rule.title, wire };
  const reason = await outOfReach(options, rule);
  if (reason !== undefined) return { ...about, kind: 'skipped', reason, tookMs: 0 };
  const context = new Context(options, wire, place);
  const startedMs = performance.now();
  const fault = await withDeadline(rule.run(context)).then(
    () => undefined,
    (error: unknown) => error,
  );
  await context.end();
  // In every rule, all received data must be complete records that match their protos.
  const misfit = context.sessions.flatMap((openSession) => openSession.faults)[0];
  const tookMs = Math.round(performance.now() - startedMs);
  if (fault === undefined && misfit !== undefined)
    return {
      ...about,
      kind: 'failed',
      expected: 'one whole record per chunk, each fitting its proto',
      got: shown(misfit),
      tookMs,
    };
  if (fault === undefined) return { ...about, kind: 'passed', tookMs };
  if (fault instanceof Unsuited)
    return { ...about, kind: 'skipped', reason: fault.message, tookMs };
  if (fault instanceof Mismatch)
    return { ...about, kind: 'failed', expected: fault.expected, got: fault.got, tookMs };
  const got = shown(fault instanceof Error ? fault.message : fault);
  return { ...about, kind: 'failed', expected: rule.title, got, tookMs };
}

async function withDeadline(run: Promise<void>): Promise<void> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<never>((_resolve, reject) => {
    timer = setTimeout(
      () => reject(new Error(`it was not over within ${RULE_MS / 1000} s`)),
      RULE_MS,
    );
  });
  try {
    await Promise.race([run, late]);
  } finally {
    clearTimeout(timer);
  }
}

/**
 * Returns undefined if an agent has enough capacity for the rules that need offers. Otherwise
 * returns the reason why those rules cannot pass.
 */
export async function missingRoom(settings: Settings): Promise<string | undefined> {
  const context = new Context(settings, 'json', { takesOffers: true });
  try {
    const session = await context.subscribe();
    await session.offer({}, PATIENCE_MS, hasRoom);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  } finally {
    await context.end();
  }
}

async function cleanUp(settings: Settings): Promise<void> {
  const context = new Context(settings, 'json', { takesOffers: true });
  try {
    await releaseMarked(context);
  } catch {
    // If nothing could be read from the endpoint, nothing was reserved through it either.
  } finally {
    await context.end();
  }
}
