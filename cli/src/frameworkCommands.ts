import { BUILD_DRIVER_COMMAND } from './buildDriver.ts';
import type { CommandEntry } from './command.ts';
import { WHY_COMMAND } from './frameworkWhy.ts';
import { listing } from './listing.ts';
import type { AgentObject, FrameworkObject } from './objects.ts';
import { ALL_NAMESPACES, inScope, LABELS_COLUMN } from './scope.ts';
import { type Column, since } from './table.ts';

const columns = (now: Date): readonly Column<FrameworkObject>[] => [
  ['NAME', ({ metadata }) => metadata.name],
  ['ROLES', ({ spec }) => spec.roles?.join(',')],
  ['CONNECTED', ({ status }) => (status?.connected === true ? 'yes' : 'no')],
  ['OFFERS', ({ status }) => status?.offers?.outstanding ?? 0, 'minor'],
  ['RUNNING', ({ status }) => status?.tasks?.['TASK_RUNNING'] ?? 0],
  ['CPU', ({ status }) => status?.allocated?.['cpus']],
  ['MEM', ({ status }) => status?.allocated?.['mem']],
  ['AGE', ({ metadata }) => since(metadata.creationTimestamp, now), 'minor'],
  ['FRAMEWORK', ({ spec }) => spec.frameworkName],
  ['ID', ({ spec }) => spec.frameworkId, 'wide'],
  LABELS_COLUMN,
];

const OFFER_COLUMNS: readonly Column<AgentObject>[] = [
  ['AGENT', ({ metadata }) => metadata.name],
  ...['cpus', 'mem', 'disk', 'gpus'].map(
    (name): Column<AgentObject> => [name.toUpperCase(), ({ status }) => status?.offered?.[name]],
  ),
];

export const FRAMEWORK_COMMANDS: readonly CommandEntry[] = [
  {
    usage: 'framework list',
    does: 'lists frameworks, the programs that are offered resources',
    ...listing([ALL_NAMESPACES], async ({ cluster, options }) => ({
      objects: await cluster.list<FrameworkObject>('frameworks.mezzo.dev', ...inScope(options)),
      columns,
      none: 'no frameworks here',
    })),
  },
  WHY_COMMAND,
  BUILD_DRIVER_COMMAND,
  {
    usage: 'offers',
    does: 'shows the resources in outstanding offers, by node',
    ...listing([], async ({ cluster, options }) => {
      const agents = await cluster.list<AgentObject>('agents.mezzo.dev', ...inScope(options));
      const offered = agents.filter(({ status }) =>
        Object.values(status?.offered ?? {}).some((amount) => amount !== '0'),
      );
      return { objects: offered, columns: () => OFFER_COLUMNS, none: 'no open offers' };
    }),
  },
];
