import { errorMessage } from '../../common/model/errorMessage.ts';
import type { Prometheus } from '../../local-cluster/prometheus.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { Finding } from './drill.ts';

/** A condition that triggers an alert, with the steps to start and end it. */
export interface Cause {
  /** True if the condition started earlier, so its alerts may already be firing. */
  readonly hasBegun?: boolean;
  begin(): Promise<unknown>;
  end(): Promise<unknown>;
}

/** No-op step for a condition that an earlier step caused, or that ends by itself. */
export const NOTHING = async (): Promise<void> => undefined;

interface Patience {
  readonly firesWithinMs: number;
  readonly resolvesWithinMs: number;
}

/** Timeouts are long, because an alert whose rule has a two-minute window is slow to resolve. */
const PATIENCE: Patience = { firesWithinMs: 4 * 60_000, resolvesWithinMs: 6 * 60_000 };
/**
 * An alert counts as resolved only after it has not fired for this long. Short gaps are expected,
 * because the drill shortens the rules' waits from minutes to seconds.
 */
const PAUSE_SECONDS = 20;
const RIGHT = 'fires once, and resolves';

const firing = (name: string): string => `ALERTS{alertname="${name}",alertstate="firing"}`;
/** Query that returns no result once the alert has not fired for `PAUSE_SECONDS`. */
const lately = (name: string): string => `max(max_over_time(${firing(name)}[${PAUSE_SECONDS}s]))`;
/** Query for the number of times the alert started firing in the last `seconds`. */
const timesFired = (name: string, seconds: number): string =>
  `count_over_time((max(${firing(name)}) unless max(max_over_time(${firing(name)}[${PAUSE_SECONDS}s] offset 1s)))[${seconds}s:1s])`;

/**
 * Triggers alerts. Waits in the background for each alert to resolve, while the next alerts are
 * triggered.
 */
export class AlertWatch {
  readonly #prometheus: Pick<Prometheus, 'alerts' | 'valueOf' | 'valuesOf'>;
  readonly #say: (line: string) => void;
  readonly #endings: Promise<readonly Finding[]>[] = [];

  constructor(
    prometheus: Pick<Prometheus, 'alerts' | 'valueOf' | 'valuesOf'>,
    say: (line: string) => void,
  ) {
    this.#prometheus = prometheus;
    this.#say = say;
  }

  /** Starts the cause, waits for the named alerts to fire, and ends the cause. */
  async show(
    names: readonly string[],
    cause: Cause,
    patience: Partial<Patience> = {},
  ): Promise<void> {
    const { firesWithinMs, resolvesWithinMs } = { ...PATIENCE, ...patience };
    try {
      // An alert that is already firing would prove nothing about this cause.
      if (cause.hasBegun !== true)
        for (const name of names)
          if ((await this.#untilQuiet(name, resolvesWithinMs)) === undefined)
            throw new Error(`${name} fires without its cause`);
      const fromMs = performance.now();
      await cause.begin();
      const fired = await Promise.all(names.map((name) => this.#untilFiring(name, firesWithinMs)));
      await cause.end();
      const ending = async (name: string, at: number): Promise<Finding> => {
        const resolved =
          fired[at] === undefined ? undefined : await this.#untilQuiet(name, resolvesWithinMs);
        return await this.#judge(name, { fired: fired[at], resolved, fromMs });
      };
      this.#endings.push(Promise.all(names.map(ending)));
    } catch (error) {
      // Record the failure and continue with the other alerts.
      const seen = errorMessage(error);
      this.#say(`${names.join(', ')}: ${seen}`);
      const wrong = names.map((what) => ({ what, seen, right: RIGHT, isRight: false }));
      this.#endings.push(Promise.resolve(wrong));
    }
  }

  /** Waits until every alert has resolved or timed out. */
  async findings(): Promise<readonly Finding[]> {
    return (await Promise.all(this.#endings)).flat();
  }

  async #judge(
    what: string,
    {
      fired,
      resolved,
      fromMs,
    }: {
      readonly fired: number | undefined;
      readonly resolved: number | undefined;
      readonly fromMs: number;
    },
  ): Promise<Finding> {
    const seconds = Math.ceil((performance.now() - fromMs) / 1000);
    const times =
      resolved === undefined ? 0 : await this.#prometheus.valueOf(timesFired(what, seconds));
    const end = resolved === undefined ? 'still fires' : `resolved ${resolved} s after its end`;
    const often = times > 1 ? ` (${times} times)` : '';
    const seen = fired === undefined ? 'did not fire' : `fired after ${fired} s${often}, ${end}`;
    this.#say(`${what} ${seen}`);
    return { what, seen, right: RIGHT, isRight: times === 1 };
  }

  /** Returns the seconds until the alert fires, or undefined on timeout. */
  #untilFiring(name: string, timeoutMs: number): Promise<number | undefined> {
    return secondsUntil(name, timeoutMs, async () =>
      (await this.#prometheus.alerts(name)).some(({ state }) => state === 'firing'),
    );
  }

  /** Returns the seconds until the alert stops firing. */
  async #untilQuiet(name: string, timeoutMs: number): Promise<number | undefined> {
    const seconds = await secondsUntil(
      name,
      timeoutMs,
      async () => (await this.#prometheus.valuesOf(lately(name))).length === 0,
    );
    return seconds === undefined ? undefined : Math.max(0, seconds - PAUSE_SECONDS);
  }
}

async function secondsUntil(
  what: string,
  timeoutMs: number,
  isSo: () => Promise<boolean>,
): Promise<number | undefined> {
  const fromMs = performance.now();
  const read = async (): Promise<true | undefined> => (await isSo()) || undefined;
  return await waitFor(what, read, { timeoutMs, pollMs: 500 }).then(
    () => Math.round((performance.now() - fromMs) / 1000),
    () => undefined,
  );
}
