import { shortHash } from '../../../../common/model/hash.ts';
import { ok, type Result } from '../../../../common/model/result.ts';
import { isoTime } from '../../../../common/model/timestamps.ts';
import { printable } from '../../../../common/schema/mesos/framework.ts';
import type {
  Machine,
  OperatorCallOf,
  Schedule,
} from '../../../../common/schema/mesos/operatorCall.ts';
import { MAINTENANCE_WINDOWS } from '../../../../common/schema/mezzoKinds.ts';
import type { ClusterView, ViewedWindow } from '../state/types.ts';
import { creation, refuseAs } from './planning.ts';
import type { CallPlan, CallRefusal, PlannedWrite } from './types.ts';

/**
 * Translates the maintenance calls to MaintenanceWindow objects. As in Mesos, a schedule evicts no
 * tasks: its windows have the mode Freeze. START_MAINTENANCE changes the mode to Drain;
 * STOP_MAINTENANCE removes the machines from the windows.
 * Source: Mesos `src/master/maintenance.cpp`, `validation`; `src/master/http.cpp`,
 * `_startMaintenance`.
 */

/** Maximum duration that a MaintenanceWindow can store. It represents a window without an end. */
const MAX_DURATION_SECONDS = 31_536_000;
const MAX_AGENTS = 1_000;

const scheduleOf = (view: ClusterView): readonly ViewedWindow[] =>
  view.windows.filter((window) => !window.isAgentDrain);

const isDown = (window: ViewedWindow): boolean => window.active && window.mode === 'Drain';

const formatMachine = (machine: Machine): string =>
  `'${printable(machine.hostname ?? '')}' (${printable(machine.ip ?? 'any ip')})`;

interface WantedWindow {
  readonly agents: readonly string[];
  readonly startMs: number;
  readonly durationSeconds: number;
}

/** UPDATE_MAINTENANCE_SCHEDULE: keeps unchanged windows, and creates or deletes the others. */
export function decideSchedule(schedule: Schedule, view: ClusterView): CallPlan {
  const wanted: WantedWindow[] = [];
  const seen = new Set<string>();
  for (const window of schedule.windows) {
    if (window.machine_ids.length === 0)
      return refuseAs('badRequest', 'List of machines in the maintenance window is empty');
    const read = readWindow(window, view, seen);
    if (!read.ok) return read;
    wanted.push(read.value);
  }
  const present = scheduleOf(view);
  for (const agent of present.filter(isDown).flatMap((existing) => existing.agents))
    if (!seen.has(agent))
      return refuseAs(
        'badRequest',
        `Machine '${agent}' is deactivated and cannot be removed from the schedule; send STOP_MAINTENANCE first`,
      );
  const kept = present.filter(
    (existing) => wanted.some((other) => isSame(existing, other)) || isDown(existing),
  );
  const made = wanted
    .filter((planned) => !present.some((other) => isSame(other, planned)))
    .map((planned) => ({
      ...planned,
      agents: planned.agents.filter((id) => !kept.some((w) => isDown(w) && w.agents.includes(id))),
    }))
    .filter((planned) => planned.agents.length > 0);
  return ok([
    ...present.filter((existing) => !kept.includes(existing)).map(deletion),
    ...made.map((planned) => windowCreation('schedule', { ...planned, mode: 'Freeze' })),
  ]);
}

function readWindow(
  window: Schedule['windows'][number],
  view: ClusterView,
  seen: Set<string>,
): Result<WantedWindow, CallRefusal> {
  const agents = readMachines(window.machine_ids, view, seen);
  if (!agents.ok) return agents;
  const { start, duration } = window.unavailability;
  const startMs = Math.round(start.nanoseconds / 1_000_000);
  const seconds =
    duration === undefined ? MAX_DURATION_SECONDS : Math.ceil(duration.nanoseconds / 1e9);
  if (seconds < 0) return refuseAs('badRequest', "Unavailability 'duration' is negative");
  if (!(startMs >= 0 && startMs < 8.64e15))
    return refuseAs('badRequest', "Unavailability 'start' is not a time");
  if (agents.value.length > MAX_AGENTS)
    return refuseAs(
      'badRequest',
      `A window may have at most ${MAX_AGENTS} machines; split it into several`,
    );
  const durationSeconds = Math.min(Math.max(seconds, 1), MAX_DURATION_SECONDS);
  return ok({ agents: agents.value, startMs, durationSeconds });
}

/**
 * Returns the agent for each machine. A machine is identified by host name or address, and may
 * appear only once.
 */
function readMachines(
  machines: readonly Machine[],
  view: ClusterView,
  seen: Set<string>,
): Result<readonly string[], CallRefusal> {
  const agents: string[] = [];
  for (const machine of machines) {
    const { hostname = '', ip = '' } = machine;
    if (hostname === '' && ip === '')
      return refuseAs('badRequest', "Both 'hostname' and 'ip' for a machine are empty");
    const agent = view.agents.find(
      (candidate) =>
        (hostname === '' ||
          candidate.hostname === hostname.toLowerCase() ||
          candidate.id === hostname) &&
        (ip === '' || candidate.ip === ip),
    );
    if (agent === undefined)
      return refuseAs(
        'badRequest',
        `Machine ${formatMachine(machine)} is not an agent of this cluster`,
      );
    if (seen.has(agent.id))
      return refuseAs(
        'badRequest',
        `Machine ${formatMachine(machine)} appears more than once in the schedule`,
      );
    seen.add(agent.id);
    agents.push(agent.id);
  }
  return ok(agents);
}

function isSame(window: ViewedWindow, wanted: WantedWindow): boolean {
  return (
    window.agents.length === wanted.agents.length &&
    window.agents.every((agent) => wanted.agents.includes(agent)) &&
    Math.floor(window.startMs / 1000) === Math.floor(wanted.startMs / 1000) &&
    window.durationMs === wanted.durationSeconds * 1000
  );
}

const deletion = (window: ViewedWindow): PlannedWrite => ({
  verb: 'delete',
  ref: MAINTENANCE_WINDOWS,
  name: window.name,
});

function windowCreation(
  prefix: string,
  window: WantedWindow & { readonly mode: 'Freeze' | 'Drain' },
): PlannedWrite {
  const agents = window.agents.toSorted();
  const key = `${agents.join(' ')}@${window.startMs}+${window.durationSeconds}`;
  return creation(MAINTENANCE_WINDOWS, `${prefix}-${shortHash(key, 10)}`, {
    agents,
    start: isoTime(window.startMs),
    durationSeconds: window.durationSeconds,
    mode: window.mode,
    ...(window.mode === 'Drain' ? { slaPolicy: 'Ignore', concurrency: agents.length } : {}),
  });
}

/** START_MAINTENANCE: drains the machines now. */
export function decideStartMaintenance(
  { machines }: OperatorCallOf<'START_MAINTENANCE'>['body'],
  view: ClusterView,
  nowMs: number,
): CallPlan {
  const split = splitWindows(machines, view, (window, agent) =>
    isDown(window)
      ? `Machine '${agent}' is not in DRAINING mode and cannot be brought down`
      : undefined,
  );
  if (!split.ok) return split;
  return ok(
    split.value.flatMap(({ window, chosen, rest }) => {
      const endMs = window.startMs + window.durationMs;
      const startMs = Math.min(window.startMs, nowMs);
      const durationSeconds = Math.min(
        Math.max(Math.ceil((endMs - startMs) / 1000), 1),
        MAX_DURATION_SECONDS,
      );
      const drain = { agents: chosen, startMs, durationSeconds, mode: 'Drain' } as const;
      return [...shrunk(window, rest), windowCreation('down', drain)];
    }),
  );
}

/** STOP_MAINTENANCE: removes the machines from the schedule, so that they are offered again. */
export function decideStopMaintenance(
  { machines }: OperatorCallOf<'STOP_MAINTENANCE'>['body'],
  view: ClusterView,
): CallPlan {
  const split = splitWindows(machines, view, (window, agent) =>
    isDown(window) ? undefined : `Machine '${agent}' is not in DOWN mode and cannot be brought up`,
  );
  return split.ok ? ok(split.value.flatMap(({ window, rest }) => shrunk(window, rest))) : split;
}

interface SplitWindow {
  readonly window: ViewedWindow;
  readonly chosen: readonly string[];
  readonly rest: readonly string[];
}

function splitWindows(
  machines: readonly Machine[],
  view: ClusterView,
  faultOf: (window: ViewedWindow, agent: string) => string | undefined,
): Result<readonly SplitWindow[], CallRefusal> {
  if (machines.length === 0) return refuseAs('badRequest', 'List of machines is empty');
  const agents = readMachines(machines, view, new Set());
  if (!agents.ok) return agents;
  const chosen = new Map<ViewedWindow, string[]>();
  for (const agent of agents.value) {
    const windows = scheduleOf(view).filter((candidate) => candidate.agents.includes(agent));
    const window = windows.find(isDown) ?? windows[0];
    if (window === undefined)
      return refuseAs('badRequest', `Machine '${agent}' is not part of a maintenance schedule`);
    const fault = faultOf(window, agent);
    if (fault !== undefined) return refuseAs('badRequest', fault);
    chosen.set(window, [...(chosen.get(window) ?? []), agent]);
  }
  const split: SplitWindow[] = [];
  for (const [window, some] of chosen) {
    const rest = window.agents.filter((name) => !some.includes(name));
    if (window.bySelector && rest.length > 0)
      return refuseAs(
        'conflict',
        `MaintenanceWindow '${window.name}' also selects other agents through spec.selector; change it with kubectl`,
      );
    split.push({ window, chosen: some, rest });
  }
  return ok(split);
}

/** Removes agents from the window. */
function shrunk(window: ViewedWindow, rest: readonly string[]): readonly PlannedWrite[] {
  if (rest.length === 0) return [deletion(window)];
  const patch = { spec: { agents: rest } };
  return [{ verb: 'patch', ref: MAINTENANCE_WINDOWS, name: window.name, patch }];
}
