import { errorMessage } from '../../../../common/model/errorMessage.ts';
import { entryOf } from '../../../../common/model/memo.ts';
import { parentPath } from '../../../../common/model/rolePaths.ts';
import type { PastShare, UsageHistoryView } from '../../../../common/model/usageHistory.ts';
import { type Clock, sleep } from '../../../../common/ports/clock.ts';
import { isKubeError, type KubeApi, type KubeObject } from '../../../../common/ports/kubeApi.ts';
import type { Logger } from '../../../../common/ports/logger.ts';
import { CONFIG_MAPS } from '../../../../common/schema/kubeKinds.ts';
import { halfLivesOf } from '../../allocator/sharingAt.ts';
import type { AllocationState } from '../../offers/allocationState.ts';
import {
  Channel,
  type Controller,
  isSpecChange,
  type Watch,
  watch,
} from '../../runtime/controller.ts';
import type { Recorder } from '../../runtime/recorder.ts';
import type { WorkResult } from '../../runtime/workQueue.ts';
import type { World } from '../../runtime/world.ts';
import type { ShareBooks } from '../../sharing/shareBooks.ts';
import { decideLevel } from './decideLevel.ts';
import { formatLevels, type LevelRecord, parseLevels, USAGE_HISTORY_MAP } from './levelRecords.ts';

interface Options {
  readonly world: Pick<World, 'roles'>;
  readonly kube: KubeApi;
  readonly clock: Clock;
  readonly log: Logger;
  readonly recorder: Recorder;
  readonly signal: AbortSignal;
  readonly config: { readonly namespace: string };
  readonly allocation: Pick<AllocationState, 'roles' | 'usageHistory'>;
  /** Returns undefined while the waiting tasks are unknown. */
  readonly shares: () => ShareBooks | undefined;
}

/** Interval at which new demand is noticed. It is one step of the shortest half-life. */
const CHECK_MS = 2_500;
/** The shortest and the longest time between two writes. */
const SAVE_MS = { min: 10_000, max: 300_000 } as const;
const RETRY_MS = 1_000;
const MAX_WARNED_ROLES = 20;

const keyOf = ({ pool, parent = '' }: Pick<LevelRecord, 'pool' | 'parent'>) => `${pool} ${parent}`;

/**
 * Turns usage history into the factors of weights, and saves both for the next leader. Its keys are
 * `decide` and `save`, so a failing write delays no factor. Without a half-life it makes no request.
 */
export class UsageHistoryController implements Controller {
  readonly name = 'pastUse';
  readonly watches: readonly Watch[];
  readonly #options: Options;
  readonly #due = new Channel();
  #levels: ReadonlyMap<string, LevelRecord> = new Map();
  #isEdited = true;
  #savedBytes = 0;

  constructor(options: Options) {
    this.#options = options;
    this.watches = [
      (enqueue) => {
        enqueue('decide');
        return this.#due.subscribe(enqueue);
      },
      watch(options.world.roles, (event) => {
        if (!isSpecChange(event)) return [];
        this.#isEdited = true;
        return ['decide'];
      }),
    ];
  }

  /** Continues from the former leader's record. Call it before the first decision. */
  async restore(): Promise<void> {
    const { allocation, clock, world } = this.#options;
    const halfLives = this.#readHalfLives();
    if (halfLives.size === 0) return;
    const text = await this.#read();
    this.#savedBytes = Buffer.byteLength(text ?? '');
    const saved = text === undefined ? undefined : parseLevels(text);
    if (saved === undefined) {
      const fault = text === undefined ? 'is missing, empty or forbidden' : 'is damaged';
      if (text !== undefined || world.roles.list().some(({ status }) => status?.pastUse))
        this.#warn('PastUseLost', `${fault}, so usage history is counted anew from now`);
      return;
    }
    const levels = saved.levels.filter(({ parent }) => halfLives.has(parent));
    const ageMs = Math.max(0, clock.nowMs() - saved.savedMs);
    for (const { pool, halfLifeMs, children } of levels)
      for (const { path, average } of children)
        allocation.usageHistory().restore(path, pool, { average, halfLifeMs, ageMs });
    this.#publish(levels);
  }

  async reconcile(key: string): Promise<WorkResult> {
    return key === 'save' ? await this.#save() : this.#decide();
  }

  async saveAtStop(): Promise<void> {
    if (this.#levels.size > 0) await this.#save();
  }

  /** The size of the record that was last read or sent. The journal uses the rest of the map. */
  savedBytes(): number {
    return this.#savedBytes;
  }

  view(role: string): UsageHistoryView {
    const levels = [...this.#levels.values()].filter(({ parent }) => parent === parentPath(role));
    return {
      pools: levels.flatMap(({ pool, halfLifeMs, children }) =>
        children
          .filter(({ path }) => path === role)
          .map(({ used, due, factor, series }) => ({
            pool,
            halfLifeMs,
            used,
            due,
            factor,
            series,
          })),
      ),
    };
  }

  #readHalfLives() {
    const { allocation } = this.#options;
    const halfLives = halfLivesOf(allocation.roles());
    allocation.usageHistory().setHalfLives(halfLives);
    return halfLives;
  }

  #decide(): WorkResult {
    const { allocation, shares, clock } = this.#options;
    const halfLives = this.#readHalfLives();
    if (halfLives.size === 0 && this.#levels.size === 0) return { kind: 'awaitChange' };
    const books = shares();
    if (books === undefined) return { kind: 'requeueAfter', delayMs: CHECK_MS };
    const known = new Set(this.#levels.values());
    // A pool without agents keeps its records, because an autoscaler may bring it back.
    const pools = new Set([...books.pools.keys(), ...Array.from(known, ({ pool }) => pool)]);
    const { averageOf } = allocation.usageHistory();
    const [roles, nowMs, isEdited] = [allocation.roles(), clock.nowMs(), this.#isEdited];
    const levels = [...pools].flatMap((pool) =>
      [...halfLives].flatMap(([parent, halfLifeMs]) => {
        const level = { pool, parent, halfLifeMs, book: books.in(pool) };
        const former = this.#levels.get(keyOf(level));
        return decideLevel({ ...level, former, roles, averageOf, isEdited, nowMs }) ?? [];
      }),
    );
    this.#isEdited = false;
    if (levels.length !== known.size || levels.some((level) => !known.has(level))) {
      this.#publish(levels);
      this.#due.send('save');
    }
    return { kind: 'requeueAfter', delayMs: CHECK_MS };
  }

  #publish(levels: readonly LevelRecord[]): void {
    this.#levels = new Map(levels.map((level) => [keyOf(level), level]));
    const byPool = new Map<string, Map<string, PastShare>>();
    for (const { pool, children } of levels)
      for (const { path, used, due, factor } of children)
        entryOf(byPool, pool, () => new Map()).set(path, { used, due, factor });
    this.#options.allocation.usageHistory().setShares(byPool);
  }

  async #save(): Promise<WorkResult> {
    const { kube, config, allocation, clock } = this.#options;
    const levels = [...this.#levels.values()];
    const metadata = { name: USAGE_HISTORY_MAP, namespace: config.namespace };
    const data = {
      levels: formatLevels(levels, allocation.usageHistory().averageOf, clock.nowMs()),
    };
    const map = { apiVersion: 'v1', kind: CONFIG_MAPS.kind, metadata, data };
    this.#savedBytes = Buffer.byteLength(data.levels);
    try {
      await kube.patch(CONFIG_MAPS, metadata, 'apply', map, { fieldManager: 'mezzo', force: true });
    } catch (error) {
      if (!isKubeError(error, 'forbidden')) throw error;
      this.#warn(
        'PastUseNotSaved',
        `cannot be written, so a restart loses usage history: ${error.message}`,
      );
      return { kind: 'requeueAfter', delayMs: SAVE_MS.max, restMs: SAVE_MS.max };
    }
    if (levels.length === 0) return { kind: 'awaitChange' };
    return { kind: 'requeueAfter', delayMs: SAVE_MS.max, restMs: SAVE_MS.min };
  }

  /** Retries until the API server answers, because a decision by other weights could evict tasks. */
  async #read(): Promise<string | undefined> {
    type SavedMap = KubeObject & { readonly data?: { readonly levels?: string } };
    const { kube, config, clock, log, signal } = this.#options;
    const key = { name: USAGE_HISTORY_MAP, namespace: config.namespace };
    while (!signal.aborted)
      try {
        return (await kube.get<SavedMap>(CONFIG_MAPS, key)).data?.levels;
      } catch (error) {
        if (isKubeError(error, 'notFound', 'forbidden')) break;
        log.warn('usage history cannot be read yet; retrying', {
          ...key,
          error: errorMessage(error),
        });
        await sleep(clock, RETRY_MS);
      }
    return undefined;
  }

  #warn(reason: 'PastUseLost' | 'PastUseNotSaved', fault: string): void {
    const { world, allocation, recorder, log, config, signal } = this.#options;
    if (signal.aborted) return;
    const note = `ConfigMap ${config.namespace}/${USAGE_HISTORY_MAP} ${fault}`;
    const halfLives = halfLivesOf(allocation.roles());
    const affected = world.roles.list().filter(({ spec }) => halfLives.has(parentPath(spec.path)));
    log.warn(note);
    for (const role of affected.slice(0, MAX_WARNED_ROLES))
      recorder.event(role, 'Warning', reason, note);
  }
}
