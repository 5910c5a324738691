import {
  type GraphNode,
  type JobGraph,
  jobGraphs,
} from '../../../common/model/dependencies/jobGraph.ts';
import type { LinkedJob } from '../../../common/model/dependencies/linkedJob.ts';
import { roundText } from '../../../common/model/dependencies/round.ts';
import type { CommandEntry } from '../command.ts';
import type { KubeObject } from '../objects.ts';
import { type Column, formatTable, type TableStyle } from '../table.ts';
import { JOBS, JobNotFound } from './findJob.ts';

const MAX_INDENT = 10;

const parentText = ({ id, until }: GraphNode['parents'][number]): string =>
  `${id.slice(id.indexOf('/') + 1)}${until === 'Succeeded' ? '' : ` (${until})`}`;

function graphText({ nodes, round }: JobGraph, style?: TableStyle): string {
  const columns: readonly Column<GraphNode>[] = [
    ['JOB', ({ name, layer }) => `${'  '.repeat(Math.min(layer, MAX_INDENT))}${name}`],
    ['AFTER', ({ parents }) => parents.map(parentText).join(', ') || undefined],
    ['STATE', ({ state }) => state],
    round === undefined ? ['KIND', ({ kind }) => kind] : ['RUN', ({ run }) => run],
    ['MESSAGE', ({ message }) => message.replaceAll(/\s+/g, ' '), 'text'],
  ];
  return `${round === undefined ? '' : `runs for ${roundText(round)}\n`}${formatTable(columns, nodes, style)}`;
}

export const GRAPH_COMMAND: CommandEntry = {
  usage: 'job graph [job]',
  does: 'shows the jobs that depend on each other (spec.after), in order, with their states; for a CronJob it shows the newest run, or the run that belongs to the run that you name',
  run: async ({ cluster, args: [reference], style }) => {
    const jobs = await cluster.list<KubeObject & LinkedJob>(`${JOBS},cronjobs.mezzo.dev`);
    const name = reference?.slice(reference.indexOf('/') + 1);
    const named =
      name === undefined ? [undefined] : jobs.filter(({ metadata }) => metadata.name === name);
    if (named.length === 0)
      throw new JobNotFound(
        `there is no job ${name} in this namespace; mezzo job list -A shows all`,
      );
    const graphs = named.flatMap((job) => jobGraphs(jobs, job));
    const none =
      name === undefined
        ? 'no job here has spec.after'
        : `${name} has no spec.after, and no job waits for it`;
    return {
      text: graphs.map((graph) => graphText(graph, style)).join('\n\n') || none,
      data: graphs.map(({ round, nodes }) => ({ round, nodes })),
    };
  },
};
