import { readIgnoredSettings } from '../../../cli/src/doctor/gather/gatherKueueSettings.ts';
import type { List } from '../../../cli/src/doctor/gather/lister.ts';
import { isKubeError, type ResourceRef } from '../../../common/ports/kubeApi.ts';
import { BATCH_JOBS, NAMESPACES } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { QUOTAS } from '../../../common/schema/mezzoKinds.ts';
import { BatchJob } from '../guests/controllers.ts';
import { type GuestPlan, guestTemplate } from '../guests/guestPlan.ts';
import { GuestWorld } from '../guests/guestWorld.ts';
import { installOwnerCrds } from '../training/gangOwners.ts';

type Keys = Readonly<Record<string, string | null>>;

/** Puts Kueue's prefix before each name. */
export const kueue = <T>(keys: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(keys).map(([name, text]) => [`kueue.x-k8s.io/${name}`, text]));

export const IN_ONE_RACK = { annotations: kueue({ 'podset-required-topology': 'rack' }) };

export const racksOf = (pods: readonly Pod[]): string =>
  [...new Set(pods.map(({ spec }) => spec.nodeName?.charAt(0) ?? ''))].sort().join('');

export const termsOf = ({ metadata }: Pod): string => {
  const { role, priority } = JSON.parse(
    metadata.annotations?.['mezzo.dev/admitted-as'] ?? '{}',
  ) as {
    role?: string;
    priority?: number;
  };
  return `${role} ${priority}`;
};

export interface JobFile {
  readonly pods?: number;
  readonly completions?: number;
  /** They add to the label of the queue `main`, which null removes. */
  readonly labels?: Keys;
  readonly annotations?: Readonly<Record<string, string>>;
  readonly template?: GuestPlan;
}

/**
 * Test fixture: the namespace `batch` with the queues `main` and `fast`, and the classes `low` and
 * `high`. Rack `a` has two nodes of one CPU, and rack `b` has three.
 */
export class QueueWorld extends GuestWorld {
  static async open(gangsOf: readonly string[] = []): Promise<QueueWorld> {
    const world = new QueueWorld({ nodes: [], config: { gangsOf }, limits: { batch: 100 } });
    installOwnerCrds(world.api);
    for (const name of ['a1', 'a2', 'b1', 'b2', 'b3'])
      world.apply({ kind: 'node', name, cpus: 1, labels: { rack: name.charAt(0) } });
    world.role('web', { namespaces: ['web', 'batch'] });
    world.annotate({ queues: 'main=batch,fast=web', 'priority-classes': 'low=10,high=1000' });
    world.startOperator();
    await world.pass(2);
    return world;
  }

  /** Sets Mezzo's annotations of the namespace. */
  annotate(keys: Keys): void {
    const entries = Object.entries(keys).map(([name, text]) => [`mezzo.dev/${name}`, text]);
    const metadata = { annotations: Object.fromEntries(entries) as Keys };
    this.api.patch(NAMESPACES, { name: 'batch' }, 'merge', { metadata });
  }

  /** Sets the limit of the queue `main`. */
  async limit(cpus: number): Promise<void> {
    const spec = { limits: { cpus: String(cpus) }, force: true };
    this.api.patch(QUOTAS, { name: 'batch' }, 'merge', { spec });
    await this.pass(3);
  }

  submit(name: string, file: JobFile = {}): BatchJob {
    const { pods = 1, completions = pods, annotations = {}, template = {} } = file;
    const entries = Object.entries({ ...kueue({ 'queue-name': 'main' }), ...file.labels });
    const labels = Object.fromEntries(
      entries.flatMap(([key, text]) => (text ? [[key, text]] : [])),
    );
    const spec = { parallelism: pods, completions, template: guestTemplate(name, template) };
    const object = { metadata: { namespace: 'batch', name, labels, annotations }, spec };
    this.api.create(BATCH_JOBS, object);
    const job = this.run(BatchJob, `batch/${name}`, pods, template);
    job.completions = completions;
    return job;
  }

  /** Changes the labels or annotations of an owner. */
  relabel(
    name: string,
    metadata: Partial<Record<'labels' | 'annotations', Keys>>,
    ref = BATCH_JOBS,
  ) {
    this.api.patch(ref, { namespace: 'batch', name }, 'merge', { metadata });
  }

  /** Returns what the events of an object, its PodSet and the doctor say about Kueue's settings. */
  async reports(name: string, ref: ResourceRef = BATCH_JOBS) {
    const events = this.events(this.get(ref, `batch/${name}`)).split('\n');
    const conditions = this.podSets('batch').flatMap((status) => status.conditions ?? []);
    const namespaces = [...this.api.all(NAMESPACES)].map(({ metadata }) => metadata);
    const found = await readIgnoredSettings(this.#list, namespaces);
    return {
      event: events.findLast((line) => line.startsWith('Warning KueueSettingIgnored')),
      status: conditions.find(({ type }) => type === 'SettingsHonoured')?.message,
      doctor: found.find(({ title }) => title === `${ref.kind} batch/${name}`)?.message,
    };
  }

  readonly #list: List = (kind, scope, reduce = (object) => object as never) => {
    try {
      const { items } = this.api.list(kind as ResourceRef, scope ?? {});
      return Promise.resolve(items.flatMap((item) => reduce(item as never) ?? []) as never);
    } catch (error) {
      if (isKubeError(error, 'notFound')) return Promise.resolve([]);
      throw error;
    }
  };
}
