import type {
  ClusterView,
  ViewedAgent,
  ViewedInverseAnswer,
  ViewedWindow,
} from '../../../mesosAdmin/state/types.ts';

/**
 * JSON form of Mesos's `maintenance.Schedule` and `maintenance.ClusterStatus`. It is the same in
 * the legacy API and the v1 API.
 */

export interface WireMachine {
  readonly hostname: string;
  readonly ip: string;
}

/** Maximum duration that a MaintenanceWindow can store. It represents a window without an end. */
export const MAX_WINDOW_MS = 31_536_000_000;

const nanoseconds = (ms: number): object => ({ nanoseconds: ms * 1_000_000 });

function machinesOf(window: ViewedWindow, view: ClusterView): readonly WireMachine[] {
  const agents = new Map(view.agents.map((agent) => [agent.id, agent]));
  return window.agents.map((id) => machineOf(id, agents.get(id)));
}

const machineOf = (id: string, agent: ViewedAgent | undefined): WireMachine => ({
  hostname: agent?.hostname ?? id,
  ip: agent?.ip ?? '',
});

/** Open and future windows, earliest first. */
export function wireSchedule(view: ClusterView): object {
  const windows = view.windows
    .filter((window) => window.agents.length > 0 && !window.isAgentDrain)
    .map((window) => ({
      machine_ids: machinesOf(window, view),
      unavailability: {
        start: nanoseconds(window.startMs),
        ...(window.durationMs >= MAX_WINDOW_MS ? {} : { duration: nanoseconds(window.durationMs) }),
      },
    }));
  return windows.length === 0 ? {} : { windows };
}

const ANSWERS = {
  unknown: 'UNKNOWN',
  accepted: 'ACCEPT',
  declined: 'DECLINE',
} as const satisfies Record<ViewedInverseAnswer['answer'], string>;

/** Mesos's `InverseOfferStatus`. */
const wireAnswer = ({ framework, answer, atMs }: ViewedInverseAnswer): object => ({
  status: ANSWERS[answer],
  framework_id: { value: framework },
  timestamp: nanoseconds(atMs),
});

/**
 * Renders the maintenance status. A machine is `down` if an open window is draining it. A machine
 * is `draining` if it is in the schedule but not down.
 */
export function wireMaintenanceStatus(view: ClusterView): object {
  const agents = new Map(view.agents.map((agent) => [agent.id, agent]));
  const machines = new Map<
    string,
    { readonly agent: string; readonly machine: WireMachine; down: boolean }
  >();
  for (const window of view.windows.filter((candidate) => !candidate.isAgentDrain)) {
    const isDown = window.active && window.mode === 'Drain';
    for (const agent of window.agents) {
      const machine = machineOf(agent, agents.get(agent));
      const known = machines.get(agent) ?? { agent, machine, down: false };
      known.down ||= isDown;
      machines.set(agent, known);
    }
  }
  const all = [...machines.values()];
  const answersOn = Map.groupBy(view.inverseAnswers, (answer) => answer.agent);
  const draining = all
    .filter((entry) => !entry.down)
    .map(({ agent, machine }) => {
      const statuses = (answersOn.get(agent) ?? []).map(wireAnswer);
      return { id: machine, ...(statuses.length === 0 ? {} : { statuses }) };
    });
  const down = all.filter((entry) => entry.down).map((entry) => entry.machine);
  return {
    ...(draining.length === 0 ? {} : { draining_machines: draining }),
    ...(down.length === 0 ? {} : { down_machines: down }),
  };
}
