import { rmSync, symlinkSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Plan, ShutdownCall } from '../../common/model/processes/plan.ts';
import {
  type Effect,
  initialState,
  type RunnerEvent,
  step,
} from '../../common/model/processes/planner.ts';
import { exitCodeOf } from '../../common/model/processes/report.ts';
import { RUNNER_FILES } from '../../common/model/processes/runnerLayout.ts';
import { runLister } from './runLister.ts';
import { type RunHandle, type RunPlace, startRun } from './startRun.ts';

/** A clock that does not jump when the node's time is set. */
const nowMs = (): number => Math.round(STARTED_MS + process.uptime() * 1000);
const STARTED_MS = Date.now() - process.uptime() * 1000;

/** Feeds the planner with events and applies its effects. Resolves with the container's exit code. */
export function runTask(plan: Plan, place: Omit<RunPlace, 'workingDir'>): Promise<number> {
  const { promise, resolve } = Promise.withResolvers<number>();
  const runs = new Map<string, RunHandle>();
  const list = runLister(place.dir);
  let state = initialState(plan);
  let isReady = false;
  let timer: NodeJS.Timeout | undefined;

  function handle(event: RunnerEvent): void {
    const next = step(state, event, nowMs());
    if (next.state.result !== state.result)
      rmSync(join(place.dir, RUNNER_FILES.active), { force: true });
    if (isReady !== (next.isReady === true)) isReady = markReady(place.dir, !isReady);
    state = next.state;
    place.log.report(state);
    for (const effect of next.effects) apply(effect);
    clearTimeout(timer);
    if (Number.isFinite(next.wakeAtMs))
      timer = setTimeout(handle, Math.max(0, next.wakeAtMs - nowMs()), { kind: 'tick' });
    if (state.phase.kind === 'ended') resolve(exitCodeOf(state));
  }

  function apply(effect: Effect): void {
    switch (effect.kind) {
      case 'start': {
        const { name } = effect.spec;
        const run = startRun(effect, { ...place, workingDir: plan.workingDir ?? place.sandbox });
        runs.set(name, run);
        list(`${name}/${effect.run}`, run);
        void run.ended.then((end) => handle({ kind: 'exit', name, ...end }));
        return;
      }
      case 'signal':
        runs.get(effect.name)?.signal(effect.signal);
        return;
      case 'call':
        void post(effect.call).then((isAnswered) =>
          handle({ kind: 'called', call: effect.call, isAnswered }),
        );
    }
  }

  // An image may name another STOPSIGNAL, as nginx, httpd, HAProxy and PostgreSQL do.
  for (const signal of ['SIGTERM', 'SIGINT', 'SIGQUIT', 'SIGWINCH', 'SIGUSR1', 'SIGUSR2', 'SIGHUP'])
    process.on(signal, () => handle({ kind: 'stop' }));
  handle({ kind: 'tick' });
  return promise;
}

/** Returns whether the probe now passes. A full disk must not stop the processes. */
function markReady(dir: string, isReady: boolean): boolean {
  const link = join(dir, RUNNER_FILES.ready);
  rmSync(link, { force: true });
  try {
    if (isReady) symlinkSync(RUNNER_FILES.engine, link);
    return isReady;
  } catch {
    return false;
  }
}

/** Resolves with whether the program answers, with any status. The planner applies the timeout. */
function post({ port, path }: ShutdownCall): Promise<boolean> {
  return new Promise((resolve) => {
    connect(port, '127.0.0.1')
      .on('data', () => resolve(true))
      .on('error', () => resolve(false))
      .on('close', () => resolve(false))
      .write(
        `POST ${path} HTTP/1.1\r\nHost: localhost:${port}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`,
      );
  });
}
