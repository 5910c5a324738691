import { errorMessage } from '../../common/model/errorMessage.ts';
import type { Prometheus } from '../../local-cluster/prometheus.ts';
import { waitFor } from '../../local-cluster/support/waitFor.ts';
import type { Finding } from './drill.ts';

/** What an alert is for, and how that is over again. */
export interface Cause {
  /** It began before, so its alerts may fire already. */
  readonly hasBegun?: boolean;
  begin(): Promise<unknown>;
  end(): Promise<unknown>;
}

/** For what has its cause in what came before, or ends by itself. */
export const NOTHING = async (): Promise<void> => undefined;

interface Patience {
  readonly firesWithinMs: number;
  readonly resolvesWithinMs: number;
}

/** Rules that look back two minutes resolve late. */
const PATIENCE: Patience = { firesWithinMs: 4 * 60_000, resolvesWithinMs: 6 * 60_000 };
/** The rules wait seconds in place of minutes, so an alert that is away for less has not resolved. */
const PAUSE_SECONDS = 20;
const RIGHT = 'fires once, and resolves';

const firing = (name: string): string => `ALERTS{alertname="${name}",alertstate="firing"}`;
/** Answers nothing once the alert has not fired for that long. */
const lately = (name: string): string => `max(max_over_time(${firing(name)}[${PAUSE_SECONDS}s]))`;
/** How many times the alert began to fire in the last seconds. */
const timesFired = (name: string, seconds: number): string =>
  `count_over_time((max(${firing(name)}) unless max(max_over_time(${firing(name)}[${PAUSE_SECONDS}s] offset 1s)))[${seconds}s:1s])`;

/** Makes alerts fire, and sees them resolve while others are made to fire. */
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

  /** Resolves when the cause is over. */
  async show(
    names: readonly string[],
    cause: Cause,
    patience: Partial<Patience> = {},
  ): Promise<void> {
    const { firesWithinMs, resolvesWithinMs } = { ...PATIENCE, ...patience };
    try {
      // An alert that fires anyway would say nothing about its cause.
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
      // The others go on.
      const seen = errorMessage(error);
      this.#say(`${names.join(', ')}: ${seen}`);
      const wrong = names.map((what) => ({ what, seen, right: RIGHT, isRight: false }));
      this.#endings.push(Promise.resolve(wrong));
    }
  }

  /** Waits until all have resolved, or will not. */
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

  /** Seconds until the alert fires; undefined when it takes too long. */
  #untilFiring(name: string, timeoutMs: number): Promise<number | undefined> {
    return secondsUntil(name, timeoutMs, async () =>
      (await this.#prometheus.alerts(name)).some(({ state }) => state === 'firing'),
    );
  }

  /** Seconds until it no longer fires. */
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
