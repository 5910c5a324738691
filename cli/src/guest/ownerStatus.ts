import type { PodSetObject } from '../../../common/schema/mezzoKinds.ts';
import type { Answer, Call } from '../command.ts';
import { inOrder } from '../job/podsOf.ts';
import { columnsOf, taskColumns } from '../job/show.ts';
import type { KubeObject, PodObject } from '../objects.ts';
import { formatTable } from '../table.ts';
import { type Owners, onlyOwner } from './orOwner.ts';
import { isCounted, ownerCells } from './ownerState.ts';
import { type Listed, unlessForbidden } from './owners.ts';
import { whyPods } from './whyPods.ts';

/** Shows the state and the Pods of a workload of another controller, or the Jobs of a CronJob. */
export async function ownerStatus(owners: Owners, call: Call): Promise<Answer> {
  const { cluster, now, style } = call;
  const owner = onlyOwner(owners);
  const { object, pods, runs = [] } = owner;
  const [[namespace], sets, why] = await Promise.all([
    unlessForbidden(cluster.find(`namespaces/${object.metadata.namespace}`)),
    unlessForbidden(cluster.list<Listed<PodSetObject>>('podsets.mezzo.dev')),
    whyPods(owners, call),
  ]);
  const { running, role, tier, reason } = ownerCells(owner, { namespace, sets });
  const { schedule } = object.spec ?? {};
  const state = running ? `${running} running` : reason?.toLowerCase();
  const facts = [
    schedule ? `schedule ${schedule}` : state,
    role && `role ${role}`,
    tier && `tier ${tier}`,
  ];
  const lines = [
    `${object.kind} ${object.metadata.name}: ${facts.filter(Boolean).join(', ')}`,
    why.text,
  ];
  if (namespace !== undefined && !isCounted(namespace))
    lines.push(`Mezzo neither counts nor admits the Pods of namespace ${namespace.metadata.name}`);
  const rows = runs.map((run) => ({ ...run.object, cells: ownerCells(run, { namespace, sets }) }));
  if (rows.length > 0)
    lines.push(
      '',
      formatTable(
        columnsOf<(typeof rows)[number]>(({ cells }) => cells, now),
        rows,
        style,
      ),
    );
  else if (pods.length > 0)
    lines.push(
      '',
      formatTable(taskColumns(now), inOrder(pods as readonly KubeObject[] as readonly PodObject[])),
    );
  return { text: lines.join('\n'), data: object };
}
