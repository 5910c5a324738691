import { useEffect, useRef, useState } from 'preact/hooks';
import { BoundedMap } from '../../../common/model/boundedMap.ts';
import { call, session } from './api.ts';

/**
 * A server response. After an error, `data` and `asOf` keep their values from the last successful
 * response.
 */
export interface Loaded<T> {
  readonly data?: T | undefined;
  readonly asOf?: number | undefined;
  readonly error?: Error | undefined;
  readonly reload: () => void;
}

interface CacheEntry {
  readonly data: unknown;
  readonly asOf: number;
}
const MAX_KNOWN = 60;
/** Response cache, so that navigating back shows the previous data immediately. */
const known = new BoundedMap<string, CacheEntry>(MAX_KNOWN);

function remember(path: string, data: unknown): CacheEntry {
  const entry = { data, asOf: Date.now() };
  known.set(path, entry);
  return entry;
}

export interface When {
  /** Polling interval while the tab is visible. */
  readonly everyMs?: number;
  /** The data is reloaded whenever this value changes. */
  readonly version?: string | number | undefined;
}

interface State extends Partial<CacheEntry> {
  readonly path: string | undefined;
  readonly error?: Error | undefined;
}

/** Loads `path` from the server. Does nothing while `path` is undefined. */
export function useLoaded<T>(path: string | undefined, { everyMs, version }: When = {}): Loaded<T> {
  const [state, setState] = useState<State>({ path: undefined });
  const ask = useRef((): void => undefined);
  // Reloads after a new login.
  const isLoggedIn = session.value !== null;
  useEffect(() => {
    ask.current = () => undefined;
    if (path === undefined || !isLoggedIn) return undefined;
    const stop = new AbortController();
    let isAsking = false;
    let isOutdated = false;
    const run = async (): Promise<void> => {
      // If the version changes during a request, queue another request instead of cancelling this
      // one.
      isOutdated = isAsking;
      if (isAsking) return;
      isAsking = true;
      try {
        const data = await call(path, { signal: stop.signal });
        setState({ path, ...remember(path, data) });
      } catch (error) {
        if (!stop.signal.aborted) setState({ path, ...known.get(path), error: error as Error });
      }
      isAsking = false;
      if (isOutdated && !stop.signal.aborted) await run();
    };
    ask.current = () => void run();
    const poll = (): void => {
      if (!document.hidden) void run();
    };
    const timer = everyMs === undefined ? undefined : setInterval(poll, everyMs);
    return () => {
      stop.abort();
      clearInterval(timer);
    };
  }, [path, everyMs, isLoggedIn]);
  useEffect(() => ask.current(), [path, version, everyMs, isLoggedIn]);
  const shown = state.path === path ? state : path === undefined ? undefined : known.get(path);
  return {
    data: shown?.data as T | undefined,
    asOf: shown?.asOf,
    error: state.path === path ? state.error : undefined,
    reload: () => ask.current(),
  };
}
