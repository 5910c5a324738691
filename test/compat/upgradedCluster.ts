import { LABEL } from '../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import { PODS } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { type Release, storedObjects } from './release.ts';
import { type Asked, send } from './requests.ts';
import { type ServedCluster, serveStoredCluster } from './servedCluster.ts';
import { storedChanges } from './storedChanges.ts';
import { afterUpgradeSteps } from './upgradeSteps.ts';

/** A served cluster, with what the tests of a release's promises ask about it. */
export interface UpgradedCluster extends ServedCluster {
  /** Names of the Pods that today's operator has created, in order. */
  readonly created: readonly string[];
  createdFor(job: string): readonly string[];
  podsOf(job: string): readonly Pod[];
  /** The value of VERSION in each running Pod of a job, sorted. */
  versionsOf(job: string): readonly string[];
  /** The differences from the stored objects that match no pattern. */
  changesExcept(expected: readonly RegExp[]): readonly string[];
  /** Names of the objects of a kind that the release had not stored. */
  added(ref: ResourceRef): readonly string[];
  /** Subscribes a framework. Its stream stays open until the cluster stops. */
  subscribe(request: Asked, principal?: string): Promise<Response>;
}

export async function upgradeFrom(
  release: Release,
  { skipsSteps = false, adapt = (object: KubeObject) => object } = {},
): Promise<UpgradedCluster> {
  const stored = (await storedObjects(release)).map(adapt);
  const objects = skipsSteps ? stored : afterUpgradeSteps(release, stored);
  const cluster = await serveStoredCluster(release, objects);
  const { api } = cluster;
  const known = new Set(objects.map(({ metadata }) => metadata.uid));
  const added = (ref: ResourceRef) =>
    [...api.all(ref)].filter(({ metadata }) => !known.has(metadata.uid)).map(nameOf);
  const created = added(PODS);
  api.onCommit(({ ref, change }) => {
    if (ref.kind === 'Pod' && change.type === 'added') created.push(nameOf(change.object));
  });
  const podsOf = (job: string) =>
    ([...api.all(PODS)] as Pod[]).filter(({ metadata }) => metadata.labels?.[LABEL.job] === job);
  const streams: Response[] = [];
  return {
    ...cluster,
    created,
    added,
    podsOf,
    createdFor: (job) => created.filter((name) => name.startsWith(`${job}-`)),
    versionsOf: (job) =>
      podsOf(job)
        .filter(({ status }) => status?.phase === 'Running')
        .map(versionOf)
        .toSorted(),
    changesExcept: (expected) =>
      storedChanges(objects, api).filter((change) => !expected.some((it) => it.test(change))),
    async subscribe(request, principal = 'local') {
      const stream = await cluster.whileTimePasses(send(cluster.url, principal, request));
      streams.push(stream);
      if (!stream.ok) throw new Error(`SUBSCRIBE: ${stream.status} ${await stream.text()}`);
      return stream;
    },
    async stop() {
      for (const { body } of streams) if (body?.locked === false) await body.cancel();
      await cluster.stop();
    },
  };
}

/**
 * Reads a framework's stream up to its second heartbeat, or to its end, and closes it. The clock
 * must have advanced that far already.
 */
export async function eventsIn({ body }: Response): Promise<string> {
  let events = '';
  for await (const text of body?.pipeThrough(new TextDecoderStream()) ?? []) {
    events += text;
    if (events.split('HEARTBEAT').length > 2) break;
  }
  return events;
}

const nameOf = ({ metadata }: KubeObject): string => metadata.name;

const versionOf = ({ spec }: Pod): string =>
  spec.containers[0]?.env?.find(({ name }) => name === 'VERSION')?.value ?? '';
