import { errorMessage } from '../../common/model/errorMessage.ts';
import { kubectlFor } from '../kubectl.ts';
import { deleteExamples } from './apply.ts';
import { endProcesses, findProcesses } from './processes.ts';
import { readState } from './state.ts';
import { takeDown } from './takeDown.ts';

/** Shuts down a cluster of any kind; returns one line of output per removed item. */
export async function endCluster(dir: string): Promise<readonly string[]> {
  const state = await readState(dir);
  const foreign = state?.foreign === true ? await leaveForeign(dir, state.kubeconfigPath) : [];
  return [...foreign, ...(await takeDown(dir))];
}

/**
 * In a user's own cluster, deletes only the examples. The CRDs stay, because other objects may use
 * them.
 */
async function leaveForeign(dir: string, kubeconfigPath: string): Promise<readonly string[]> {
  const framework = (await findProcesses(dir)).filter(({ name }) => name === 'framework');
  await endProcesses(framework, 3_000); // otherwise the framework would subscribe again
  try {
    await deleteExamples(await kubectlFor(kubeconfigPath));
    return ['deleted the examples from the cluster; its CRDs and namespace mezzo-system stay'];
  } catch (error) {
    return [`the examples stay in the cluster: ${errorMessage(error)}`];
  }
}
