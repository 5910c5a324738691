import { DEFAULT_CONTAINER_ANNOTATION } from '../../../common/model/inspect/defaultContainer.ts';
import type { Call } from '../command.ts';
import { NotOfMezzo } from '../job/findJob.ts';
import { findTasks, isTargeted } from '../job/findTarget.ts';
import { podsOf } from '../job/podsOf.ts';
import type { PodObject } from '../objects.ts';
import { withoutKind } from '../reference.ts';
import { printNote } from '../terminal.ts';
import { instanceIn } from './instanceIn.ts';
import { takesCommands } from './taskExec.ts';
import { containersOf } from './taskStatus.ts';

/** The tasks of a job, or one Pod that belongs to no job, such as the task of a framework. */
async function podsNamed({
  cluster,
  args: [name = ''],
  options,
}: Call): Promise<readonly PodObject[]> {
  const instance = instanceIn(options);
  try {
    const target = await findTasks(cluster, name);
    return (await podsOf(cluster, target.job, instance)).filter(isTargeted(target));
  } catch (error) {
    const plain = withoutKind('Pod', name);
    if (!(error instanceof NotOfMezzo) || plain.includes('/')) throw error;
    const pods = await cluster.find<PodObject>(`pods/${plain}`);
    if (pods.length === 0) throw error;
    return pods;
  }
}

const namesIn = (pod: PodObject): readonly string[] => containersOf(pod).map(({ name }) => name);

/** Chooses the running container whose files a command reads, and names it if there was a choice. */
export async function findContainer(call: Call): Promise<{ pod: string; container: string }> {
  const {
    args: [name = ''],
    options,
  } = call;
  const asked = typeof options['container'] === 'string' ? options['container'] : undefined;
  const chosenIn = ({ metadata, spec }: PodObject): string =>
    asked ??
    metadata.annotations?.[DEFAULT_CONTAINER_ANNOTATION] ??
    spec.containers?.[0]?.name ??
    '';
  const pods = await podsNamed(call);
  const known = [...new Set(pods.flatMap(namesIn))];
  if (asked !== undefined && known.length > 0 && !known.includes(asked))
    throw new Error(`${name} has no container ${asked}; it has ${known.join(', ')}`);
  const [pod, ...otherPods] = pods.filter((task) => takesCommands(task, chosenIn(task)));
  if (pod === undefined) {
    const instance = instanceIn(options);
    const what = asked === undefined ? 'task' : `container ${asked}`;
    const where = instance === undefined ? name : `instance ${instance} of ${name}`;
    throw new Error(
      `no ${what} of ${where} runs now, and files can be read only while it runs; keep results on a volume`,
    );
  }
  const container = chosenIn(pod);
  const others = namesIn(pod).filter((other) => other !== container && takesCommands(pod, other));
  if (otherPods.length > 0)
    printNote(`reading ${pod.metadata.name}; --instance chooses another task`);
  if (asked === undefined && others.length > 0)
    printNote(`reading container ${container}; -c chooses another: ${others.join(', ')}`);
  return { pod: pod.metadata.name, container };
}
