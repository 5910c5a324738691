import { type CommandEntry, listOf } from './command.ts';
import { WHY_COMMAND } from './frameworkWhy.ts';
import type { AgentObject, FrameworkObject } from './objects.ts';
import { ALL_NAMESPACES, inScope, placeColumns } from './scope.ts';
import { type Column, formatTable, since } from './table.ts';

const columns = (now: Date): readonly Column<FrameworkObject>[] => [
  ['NAME', ({ metadata }) => metadata.name],
  ['ROLES', ({ spec }) => spec.roles?.join(',')],
  ['CONNECTED', ({ status }) => (status?.connected === true ? 'yes' : 'no')],
  ['OFFERS', ({ status }) => status?.offers?.outstanding ?? 0],
  ['RUNNING', ({ status }) => status?.tasks?.['TASK_RUNNING'] ?? 0],
  ['CPU', ({ status }) => status?.allocated?.['cpus']],
  ['MEM', ({ status }) => status?.allocated?.['mem']],
  ['AGE', ({ metadata }) => since(metadata.creationTimestamp, now)],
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
    options: [ALL_NAMESPACES],
    run: async ({ cluster, options, now }) => {
      const found = await cluster.list<FrameworkObject>(
        'frameworks.mezzo.dev',
        ...inScope(options),
      );
      const shown = formatTable([...placeColumns(options), ...columns(now)], found);
      return { text: found.length === 0 ? 'no frameworks here' : shown, data: listOf(found) };
    },
  },
  WHY_COMMAND,
  {
    usage: 'offers',
    does: 'shows the resources in outstanding offers, by agent',
    run: async ({ cluster }) => {
      const agents = await cluster.list<AgentObject>('agents.mezzo.dev');
      const offered = agents.filter(({ status }) =>
        Object.values(status?.offered ?? {}).some((amount) => amount !== '0'),
      );
      const text = offered.length === 0 ? 'no open offers' : formatTable(OFFER_COLUMNS, offered);
      return { text, data: listOf(offered) };
    },
  },
];
