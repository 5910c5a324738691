import { yamlOf } from '../../../../common/manifests/scalars.ts';
import { QUEUE_LABEL } from '../../../../common/model/queues.ts';
import { QUEUED_KINDS } from '../../../../common/schema/queuedKinds.ts';
import type { Cluster } from '../../cluster.ts';
import { type CommandEntry, listOf } from '../../command.ts';
import { escapeControls } from '../../terminal.ts';
import { readObjects } from '../fileFormat.ts';
import { importKueue } from './importKueue.ts';
import { KUEUE_GROUP } from './input.ts';

export const KUEUE_COMMAND: CommandEntry = {
  usage: 'import kueue [file...]',
  does: "converts Kueue's flavors, cohorts and queues to Pools, Roles and Quotas; without files it reads the cluster, and changes nothing there",
  async run({ cluster, args, options }) {
    const documents = args.length === 0 ? await gatherObjects(cluster) : args.flatMap(readObjects);
    const { objects, report, failed } = importKueue(
      documents,
      options['namespace'] as string | undefined,
    );
    process.stderr.write(escapeControls(`${report.join('\n')}\n`));
    return {
      text: objects.map((object) => yamlOf(object)).join('---\n'),
      data: listOf(objects),
      failed,
    };
  },
};

const OTHER_KINDS = [
  ...['resourceflavors', 'cohorts', 'localqueues', 'workloadpriorityclasses'].map(
    (plural) => `${plural}.${KUEUE_GROUP}`,
  ),
  ...['pools', 'roles', 'quotas'].map((plural) => `${plural}.mezzo.dev`),
  'namespaces,nodes',
];

/** An older Kueue lacks some kinds, and Mezzo may not be installed yet. */
async function gatherObjects(cluster: Cluster): Promise<readonly unknown[]> {
  const list = (kind: string, ...flags: readonly string[]) =>
    cluster.list(kind, '--all-namespaces', ...flags).catch((error: unknown) => {
      if (!String(error).includes("doesn't have a resource type")) throw error;
      return [];
    });
  const queues = await list(`clusterqueues.${KUEUE_GROUP}`);
  if (queues.length === 0)
    throw new Error(
      'this cluster has no ClusterQueue of Kueue; use --context to select another cluster, or name files',
    );
  const others = await Promise.all([
    ...OTHER_KINDS.map((kind) => list(kind)),
    ...QUEUED_KINDS.map(({ plural, group }) =>
      list(`${plural}.${group}`, `--selector=${QUEUE_LABEL}`).catch((error: unknown) => {
        // These objects only refine the report.
        if (!/forbidden/i.test(String(error))) throw error;
        return [];
      }),
    ),
  ]);
  return [queues, ...others].flat();
}
