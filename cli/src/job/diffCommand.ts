import type { Cluster } from '../cluster.ts';
import { type Call, type CommandEntry, listOf } from '../command.ts';
import type { JobObject, KubeObject } from '../objects.ts';
import { differences, differenceText, fieldOf } from './differences.ts';
import { effectOf } from './effect.ts';
import { isJob } from './findJob.ts';
import { FILE_OPTION, manifestOf } from './manifest.ts';

const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';

/** Returns the user-written parts of an object. */
function writtenIn(object: KubeObject): object {
  const { labels = {}, annotations = {} } = object.metadata;
  const written = { ...annotations, [LAST_APPLIED]: undefined };
  return { ...object, metadata: { labels, annotations: written }, status: undefined };
}

/** Describes the changes that applying one object would make, one per line. */
async function changeOf(cluster: Cluster, after: KubeObject): Promise<string> {
  const { kind, metadata, apiVersion = '' } = after;
  // Include the API group, because built-in kinds have the same names.
  const [group = '', version] = apiVersion.split('/');
  const resource = version === undefined ? kind : `${kind}.${version}.${group}`;
  const name = `${resource}/${metadata.name}`;
  const [before] = await cluster.in(metadata.namespace).find<KubeObject>(name);
  const effect = isJob(after) ? `: ${effectOf(before as JobObject | undefined, after)}` : '';
  const title = `${kind} ${metadata.name}${effect}`;
  if (before === undefined) return isJob(after) ? title : `${title}: is new`;
  const fields = differences(writtenIn(before), writtenIn(after)).map((difference) =>
    kind === 'Secret' ? fieldOf(difference) : differenceText(difference),
  );
  return [title, ...(fields.length === 0 ? ['nothing changes'] : fields)].join('\n  ');
}

async function diff({ cluster, options }: Call) {
  const objects = await cluster.tryOut(await manifestOf(options));
  const changes = await Promise.all(objects.map((object) => changeOf(cluster, object)));
  return { text: changes.join('\n'), data: listOf(objects) };
}

export const DIFF_COMMAND: CommandEntry = {
  usage: 'job diff',
  does: 'what applying a manifest would change, and which instances would restart',
  options: [FILE_OPTION],
  run: diff,
};
