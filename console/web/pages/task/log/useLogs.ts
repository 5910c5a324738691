import { useEffect, useRef, useState } from 'preact/hooks';
import type { LogEvents, LogPod } from '../../../../wire.ts';
import { session } from '../../../data/api.ts';
import { inQuery } from '../../../route/navigation.ts';
import { BASE } from '../../../route/route.ts';
import { LogBuffer } from './logBuffer.ts';
import { logQuery } from './logQuery.ts';

export interface Logs {
  readonly buffer: LogBuffer;
  /** State of each log: open, ended or refused. */
  readonly pods: ReadonlyMap<string, LogPod>;
  /** True if the stream was interrupted and the server refused to resume it. */
  readonly isCut: boolean;
}

/** Follows logs in one stream. New lines are drawn once per frame. */
export function useLogs(
  pods: readonly string[],
  isPaused: boolean,
  beginning = inQuery('since'),
): Logs {
  const [, draw] = useState(0);
  const buffer = useRef(new LogBuffer());
  const states = useRef(new Map<string, LogPod>());
  const isCut = useRef(false);
  const paused = useRef(isPaused);
  paused.current = isPaused;
  const isLoggedIn = session.value !== null;
  useEffect(() => {
    if (pods.length === 0 || !isLoggedIn) return undefined;
    buffer.current = new LogBuffer();
    states.current = new Map();
    const source = new EventSource(`${BASE}api/logs?${logQuery(pods, beginning, Date.now())}`);
    let frame = 0;
    const plan = (): void => {
      if (paused.current) return;
      frame ||= requestAnimationFrame(() => {
        frame = 0;
        draw((count) => count + 1);
      });
    };
    const on = <Name extends keyof LogEvents>(name: Name, hear: (data: LogEvents[Name]) => void) =>
      source.addEventListener(name, (event: MessageEvent<string>) => {
        hear(JSON.parse(event.data) as LogEvents[Name]);
        plan();
      });
    on('lines', (lines) => buffer.current.add(lines));
    on('dropped', ({ lines }) => buffer.current.skip(lines));
    on('pod', (pod) => {
      states.current.set(pod.pod, pod);
      // Close the stream once all logs have ended, because browsers allow only six connections per
      // server.
      const ended = [...states.current.values()].filter(({ state }) => state !== 'open');
      if (ended.length === pods.length) source.close();
    });
    // After an interruption the browser reconnects, and the server resumes.
    source.addEventListener('error', () => {
      isCut.current = source.readyState === EventSource.CLOSED;
      plan();
    });
    isCut.current = false;
    return () => {
      source.close();
      cancelAnimationFrame(frame);
    };
  }, [pods.join(), isLoggedIn, beginning]);
  return { buffer: buffer.current, pods: states.current, isCut: isCut.current };
}
