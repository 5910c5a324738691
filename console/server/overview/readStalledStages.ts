import type { StageManifest } from '../../../common/model/stages/types.ts';
import { stalledOf } from '../../../common/model/update/situation.ts';
import { API_VERSION, STAGES } from '../../../common/schema/mezzoKinds.ts';
import { ask, type Cluster, type Identity } from '../kube/cluster.ts';
import type { StalledStage } from './unattendedProblems.ts';

/** Version 0 lets the API server answer from its cache. */
const PATH = `/apis/${API_VERSION}/${STAGES.plural}?resourceVersion=0`;

/**
 * Lists the stalled stages with the user's credentials, because stages are not in the feed. Returns
 * none if the user may not list them or the API server fails: the overview must work without it.
 */
export async function readStalledStages(
  cluster: Cluster,
  identity: Identity,
): Promise<readonly StalledStage[]> {
  const reply = await ask(cluster, identity, { method: 'GET', path: PATH }).catch(() => undefined);
  if (reply?.status !== 200) return [];
  const { items } = JSON.parse(reply.text) as { readonly items: readonly StageManifest[] };
  return items.flatMap((stage) => {
    const stalled = stalledOf(stage);
    // A stalled job is a problem of its own.
    if (stalled === undefined || stalled.reason === 'JobStalled') return [];
    return { name: stage.metadata.name, message: stalled.message };
  });
}
