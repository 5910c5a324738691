import { LABEL } from '../../common/model/labels.ts';
import { DEFAULT_POOL } from '../../common/model/pools.ts';
import { API_VERSION } from '../../common/schema/apiGroup.ts';
import { MESSAGE_OPTION, madeWithCause, withCause } from './cause.ts';
import type { Cluster } from './cluster.ts';
import type { Call, CommandEntry } from './command.ts';
import { listing } from './listing.ts';
import type { AgentObject, KubeObject, WindowObject } from './objects.ts';
import { withoutKind } from './reference.ts';
import { inScope, LABELS_COLUMN } from './scope.ts';
import { type Column, remark } from './table.ts';

const AGENTS = 'agents.mezzo.dev';
const WINDOWS = 'maintenancewindows.mezzo.dev';

/**
 * The maximum duration that a MaintenanceWindow accepts. A drain uses it in order to last until
 * `agent activate`.
 */
const DRAIN_SECONDS = 31_536_000;

/**
 * Whether a window is a drain or freeze of one agent by this command, the console or the operator
 * API, rather than planned maintenance. The console names a freeze `freeze-AGENT-SECONDS`.
 */
const isManual = ({ metadata, spec }: WindowObject): boolean =>
  spec.agents?.length === 1 &&
  (metadata.labels?.[LABEL.agentDrain] === 'true' ||
    (spec.mode === 'Freeze' && /^freeze-.+-\d{10}$/.test(metadata.name)));

const POOL_COLUMN: Column<AgentObject> = [
  'POOL',
  ({ status }) => status?.pool ?? DEFAULT_POOL.name,
];

const columns = (
  agents: readonly AgentObject[],
  windows: readonly WindowObject[],
): readonly Column<AgentObject>[] => [
  ['AGENT', ({ metadata }) => metadata.name],
  ['STATE', (agent) => stateOf(agent, windows)],
  ...(agents.some(({ status }) => status?.pool) ? [POOL_COLUMN] : []),
  ['TASKS', ({ status }) => status?.tasks ?? 0],
  ['CPU', ({ status }) => status?.allocated?.['cpus'] ?? 0],
  ['CPU CAPACITY', ({ status }) => status?.capacity?.['cpus']],
  ['MEM', ({ status }) => status?.allocated?.['mem'] ?? 0],
  ['MEM CAPACITY', ({ status }) => status?.capacity?.['mem']],
  ['GPUS', ({ status }) => status?.allocated?.['gpus'], 'wide'],
  ['GPU CAPACITY', ({ status }) => status?.capacity?.['gpus'], 'wide'],
  LABELS_COLUMN,
];

/**
 * Whether a window applies to an agent. Agents that match a selector appear in the window's status
 * once the operator has observed the window.
 */
const isFor = ({ spec, status }: WindowObject, agent: string): boolean =>
  spec.agents?.includes(agent) === true ||
  status?.agents?.some(({ name }) => name === agent) === true;

const isActive = ({ status }: WindowObject): boolean => status?.phase === 'Active';

export function stateOf(
  { metadata, spec, status }: AgentObject,
  windows: readonly WindowObject[],
): string {
  const open = windows.find((window) => isActive(window) && isFor(window, metadata.name));
  if (open !== undefined) return open.spec.mode === 'Freeze' ? 'frozen' : 'draining';
  if (spec?.freeze === true) return 'frozen';
  const ready = status?.conditions?.find(({ type }) => type === 'Ready');
  if (ready === undefined) return 'unknown';
  return ready.status === 'True' ? 'active' : ready.reason;
}

const OUTSIDE_NOTE =
  'CAPACITY is what Pods outside every role leave to the roles; mezzo top agents shows the whole nodes';

/** Says how far each drain has come, and why the capacity is less than that of the nodes. */
export const notesOf = (
  agents: readonly AgentObject[],
  windows: readonly WindowObject[],
): readonly string[] => [
  ...windows
    .filter((window) => isActive(window) && window.spec.mode !== 'Freeze')
    .filter((window) => agents.some(({ metadata }) => isFor(window, metadata.name)))
    .flatMap(({ metadata, status }) =>
      (status?.conditions ?? [])
        .filter(({ type }) => type === 'Ready')
        .map(({ message }) => `${metadata.name}: ${message}`),
    ),
  ...(agents.some(({ status }) => Object.keys(status?.foreign ?? {}).length > 0)
    ? [OUTSIDE_NOTE]
    : []),
];

/**
 * Builds a window that drains one agent until it is deleted. The operator API's DRAIN_AGENT call
 * creates the same object.
 */
const drainOf = (agent: string, now: Date, force: boolean) => ({
  apiVersion: API_VERSION,
  kind: 'MaintenanceWindow',
  metadata: { name: `drain-${agent}`, labels: { [LABEL.agentDrain]: 'true' } },
  spec: {
    agents: [agent],
    start: now.toISOString(),
    durationSeconds: DRAIN_SECONDS,
    mode: 'Drain',
    slaPolicy: force ? 'Ignore' : 'Honour',
  },
});

async function findAgent(cluster: Cluster, name: string): Promise<AgentObject> {
  const [agent] = await cluster.find<AgentObject>(`${AGENTS}/${name}`);
  if (agent === undefined) throw new Error(`there is no node ${name}; mezzo agent list shows all`);
  return agent;
}

const setFreeze = async (call: Call, agent: AgentObject, freeze: boolean): Promise<KubeObject> => {
  const patch = withCause({ spec: { freeze } }, agent, call);
  return await call.cluster.patch(AGENTS, agent.metadata.name, patch);
};

const activate: CommandEntry['run'] = async (call) => {
  const { cluster, args } = call;
  const name = withoutKind('Agent', args[0] ?? '');
  const agent = await findAgent(cluster, name);
  const windows = (await cluster.list<WindowObject>(WINDOWS)).filter((window) =>
    isFor(window, name),
  );
  const manual = windows.filter(isManual);
  for (const { metadata } of manual) await cluster.remove(WINDOWS, metadata.name);
  const data = await setFreeze(call, agent, false);
  const still = windows
    .filter((window) => !manual.includes(window) && isActive(window))
    .map(({ metadata }) => metadata.name);
  const until = still.length === 0 ? '' : ` once its maintenance is over: ${still.join(', ')}`;
  return { text: `${name} accepts tasks again${until}`, data };
};

export const AGENT_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'agent list',
    does: 'lists nodes with their capacity and allocated resources',
    ...listing([], async ({ cluster, options, style }) => {
      const objects = await cluster.list<AgentObject>(AGENTS, ...inScope(options));
      const windows = await cluster.list<WindowObject>(WINDOWS);
      return {
        objects,
        columns: () => columns(objects, windows),
        none: 'no nodes',
        details: () => notesOf(objects, windows).map((note) => remark(note, style)),
      };
    }),
  },
  {
    usage: 'agent freeze <agent>',
    does: 'stops new tasks from starting on the node; running tasks continue (spec.freeze)',
    options: [MESSAGE_OPTION],
    run: async (call) => {
      const name = withoutKind('Agent', call.args[0] ?? '');
      const data = await setFreeze(call, await findAgent(call.cluster, name), true);
      return { text: `${name} gets no new tasks until \`mezzo agent activate ${name}\``, data };
    },
  },
  {
    usage: 'agent drain <agent>',
    does: 'moves the tasks of jobs and frameworks off the node (creates a MaintenanceWindow); for other Pods use kubectl drain',
    options: [
      ['--force', 'drain even if service jobs drop below sla.minAvailable'],
      MESSAGE_OPTION,
    ],
    run: async ({ cluster, args, options, now }) => {
      const name = withoutKind('Agent', args[0] ?? '');
      await findAgent(cluster, name);
      const drain = drainOf(name, now, options['force'] === true);
      // Use apply instead of create, because users often rerun a stuck drain with --force.
      const text = JSON.stringify(madeWithCause(drain, { options, now }));
      const [data] = await cluster.apply({ file: '-', text });
      return {
        text: `draining ${name}; to wait until its tasks have left: kubectl wait mmw/drain-${name} --for=condition=Ready; mezzo agent list says what holds the drain up, and which other Pods remain`,
        data,
      };
    },
  },
  {
    usage: 'agent activate <agent>',
    does: 'ends a drain and a freeze of the node, including those started in the console; planned maintenance stays',
    options: [MESSAGE_OPTION],
    run: activate,
  },
];
