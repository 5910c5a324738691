import type { GraphNode, NodeState } from '../../../../../common/model/dependencies/jobGraph.ts';
import type { Shown } from '../../../../words/states.ts';

/** The states of the steps of a graph, those that need attention first. */
export const STEP_STATES = {
  Failed: { mark: 'failed', label: 'Failed' },
  Missing: { mark: 'lost', label: 'Missing' },
  Skipped: { mark: 'stopping', label: 'Skipped' },
  Pending: { mark: 'starting', label: 'Pending' },
  Waiting: { mark: 'pending', label: 'Waiting' },
  Running: { mark: 'running', label: 'Running' },
  Ready: { mark: 'running', label: 'Ready' },
  Succeeded: { mark: 'finished', label: 'Succeeded' },
  NoRun: { mark: 'idle', label: 'No run' },
} as const satisfies Record<NodeState, Shown>;

/** Counts the steps by state: `1 failed, 2 skipped, 4 succeeded`. */
export const countsText = (nodes: readonly GraphNode[]): string =>
  Object.entries(STEP_STATES)
    .flatMap(([state, { label }]) => {
      const count = nodes.filter((node) => node.state === state).length;
      return count === 0
        ? []
        : [`${count} ${state === 'NoRun' ? 'without a run' : label.toLowerCase()}`];
    })
    .join(', ');

const UNTIL = { Succeeded: '', Ended: ' (any result)', Ready: ' (ready)' } as const;

export const parentsText = ({ parents }: GraphNode): string =>
  parents.map(({ id, until }) => `${id.slice(id.indexOf('/') + 1)}${UNTIL[until]}`).join(', ');
