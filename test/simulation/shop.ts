import type { KubeObject, ResourceRef } from '../../common/ports/kubeApi.ts';
import type { PodLogs } from '../../common/ports/podLogs.ts';
import type { Webhook, WebhookAnswer } from '../../common/ports/webhook.ts';
import { CONTROLLER_REVISIONS, PODS, SERVICES } from '../../common/schema/kubeKinds.ts';
import type { Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { SlowTransport } from '../support/fakeApi/directTransport.ts';
import { kubeError } from '../support/fakeApi/errors.ts';
import { FakeKubeClient } from '../support/fakeApi/fakeKubeClient.ts';
import type { ProcessClock } from '../support/fakeClock.ts';
import type { PodStep } from '../support/kubelets/kubelets.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld } from './exampleWorld.ts';
import { startDisruptionController } from './model/disruptionController.ts';
import { runnerLog, runnerSteps, runnerStopMs } from './pretendRunner.ts';
import { startRealOperator } from './realOperator.ts';
import { watchSafety } from './safety/safety.ts';

/** The simulated behaviour of a task, keyed by its image name. */
const FATES: Readonly<Record<string, readonly PodStep[]>> = {
  good: [{ afterMs: 0, ready: true }],
  crashes: [{ afterMs: 1_000, exitCode: 3 }],
  /** The first container exits, and the others keep running. */
  lingers: [{ afterMs: 20_000, firstExits: 3 }],
  finishes: [{ afterMs: 20_000, firstExits: 0 }],
  completes: [{ afterMs: 20_000, exitCode: 0 }],
  /** Ready only after the default watch of 10 s, and then not for long. */
  late: [
    { afterMs: 0, ready: false },
    { afterMs: 12_000, ready: true },
    { afterMs: 16_000, exitCode: 1 },
  ],
  unstarted: [
    { afterMs: 0, ready: false },
    { afterMs: 12_000, exitCode: 1 },
  ],
  /** Its only container exits, and the kubelet has not yet reported the end of the Pod. */
  quits: [
    { afterMs: 0, ready: true },
    { afterMs: 2_000, firstExits: 1 },
  ],
  falters: [
    { afterMs: 0, ready: true },
    { afterMs: 5_000, ready: false },
    { afterMs: 6_000, ready: true },
  ],
  /** Passes the default watch, and crashes soon after. */
  tires: [
    { afterMs: 0, ready: true },
    { afterMs: 15_000, exitCode: 1 },
  ],
  hangs: [{ afterMs: 0, ready: false }],
  missing: [{ afterMs: 0, waiting: 'ErrImagePull', message: 'no image of this name' }],
  loops: [
    { afterMs: 0, ready: false },
    { afterMs: 1_000, crashLoop: { exitCode: 3, message: 'no such table: users\n' } },
  ],
};
const ADMITTED: readonly ResourceRef[] = [PODS, SERVICES, CONTROLLER_REVISIONS];
export const KEY = { name: 'shop', namespace: 'apps' };

type Spec = ServiceJobObject['spec'];
export type ShopChange = Partial<Spec> & { readonly image?: string };

/**
 * Test fixture: a ServiceJob with four instances, the whole operator, and nodes on which a task's
 * image name determines its behaviour. An unsafe write of the operator fails the test.
 */
export class Shop extends ExampleWorld {
  readonly books = watchSafety(this.api, ({ oracle, message }) => {
    throw new Error(`the oracle "${oracle}" objects: ${message}`);
  }).books;
  /** Lowest number of ready instances since `untilRolledOut`. */
  fewestReady = Number.POSITIVE_INFINITY;
  /** Highest number of live Pods. */
  mostLive = 0;
  /** Images whose new tasks no longer start. */
  readonly gone = new Set<string>();
  /** Images removed from the registry, which new tasks cannot pull. */
  readonly removed = new Set<string>();
  /** Maps a registry tag to the image it points to. An unlisted tag points to itself. */
  readonly tags = new Map<string, string>();
  /** New tasks also crash if they match this predicate. */
  breaks: (pod: Pod) => boolean = () => false;
  /** Returns the API server's error message if it should forbid this call from the operator. */
  refusal: (what: string, identity: string) => string | undefined = () => undefined;
  /** The time that the API server needs for each call of the operator. */
  callMs = 0;
  /** Selects the calls of the operator that have no effect and are never answered. */
  hangs: (what: string) => boolean = () => false;
  /** Admission hook for new objects of the kinds in `ADMITTED`. Throws to reject an object. */
  admit: (ref: ResourceRef, object: KubeObject) => void = () => undefined;
  /** How long tasks of an image take to stop. */
  readonly stopMs = new Map<string, number>();
  /** Nodes that reject every new Pod. */
  readonly refusing = new Set<string>();
  /** The handler for https://gate.test. `asked` records its requests. */
  gate: (question: object, url: string) => Promise<WebhookAnswer> = () =>
    Promise.reject(new Error('refused'));
  readonly asked: object[] = [];
  #process: ProcessClock;

  constructor(spec: ShopChange = {}) {
    super();
    const { api } = this;
    api.admissions.add((object, { ref, old }) => {
      if (old === undefined && ADMITTED.includes(ref)) this.#admit(ref, object);
      return object;
    });
    pretendKubelet({
      api,
      stepsOf: (pod) => {
        const image = this.#contentOf(imageOf(pod));
        if (this.refusing.has(pod.spec.nodeName ?? ''))
          return [{ afterMs: 0, refused: 'OutOfcpu' }];
        if (this.removed.has(image)) return FATES['missing'] ?? [];
        const isBroken = this.gone.has(image) || this.breaks(pod);
        return runnerSteps(pod) ?? FATES[isBroken ? 'crashes' : (image.split(':')[0] ?? '')] ?? [];
      },
      stopMsOf: (pod) => runnerStopMs(pod, this.clock.nowMs()) ?? this.stopMs.get(imageOf(pod)),
      fetch: (image) => {
        const name = image.split(/[:@]/)[0];
        const digest = Buffer.from(this.#contentOf(image)).toString('hex').padEnd(64, '0');
        return this.tags.size === 0 ? undefined : `docker.io/library/${name}@sha256:${digest}`;
      },
    });
    startDisruptionController(api);
    for (const name of ['node-1', 'node-2']) this.addNode(name);
    this.role('eng');
    const { image = 'good:1', ...rest } = spec;
    const short = { image, resources: { cpus: '1', mem: '64Mi' } };
    const template = rest.podTemplate === undefined ? { template: short } : {};
    this.make(SERVICE_JOBS, KEY.name, { role: 'eng', instances: 4, ...template, ...rest });
    this.#process = this.start('one');
    api.onCommit(() => {
      this.fewestReady = Math.min(this.fewestReady, this.ready().length);
      this.mostLive = Math.max(this.mostLive, this.live.length);
    });
  }

  /** Starts the job, and waits until its first revision is marked good. */
  static async running(spec: ShopChange = {}): Promise<Shop> {
    const shop = new Shop(spec);
    await shop.untilRolledOut('good:1');
    return shop;
  }

  /** Starts the job like `running`, and then changes its image. */
  static async updatingTo(image: string, spec: ShopChange = {}): Promise<Shop> {
    const shop = await Shop.running(spec);
    shop.change({ image });
    return shop;
  }

  #admit(ref: ResourceRef, object: KubeObject): void {
    try {
      this.admit(ref, object);
    } catch (error) {
      this.books.facts.noteFailedWrite(`create ${ref.plural} ${object.metadata.name}`);
      throw error;
    }
  }

  start(identity: string): ProcessClock {
    const refusal = (what: string) => this.refusal(what, identity);
    const transport = new SlowTransport(this.clock, refusal, (what) =>
      this.hangs(what) ? Infinity : this.callMs,
    );
    const kube = new FakeKubeClient(this.api, `operator-${identity}`, transport);
    const webhook: Webhook = {
      post: (url, question) => {
        this.asked.push(question);
        return this.gate(question, url);
      },
    };
    const podLogs: PodLogs = {
      tail: async (pod) => {
        const refused = refusal(`get pods/log ${pod.name}`);
        if (refused !== undefined) throw kubeError('forbidden', refused);
        return runnerLog(await kube.get<Pod>(PODS, pod), this.clock.nowMs());
      },
    };
    return startRealOperator(this.clock, { identity, kube, webhook, podLogs });
  }

  /**
   * Resolves an image reference by its digest or, without a digest, by the image that its tag
   * currently points to.
   */
  #contentOf(image: string): string {
    const [tag = '', digest] = image.split('@sha256:');
    return digest === undefined
      ? (this.tags.get(tag) ?? tag)
      : Buffer.from(digest, 'hex').toString().replaceAll('\0', '');
  }

  /** Kills the operator; another one takes over. */
  replaceOperator(identity: string): void {
    this.#process.kill();
    this.#process = this.start(identity);
  }

  get job(): ServiceJobObject {
    return this.api.get(SERVICE_JOBS, KEY) as ServiceJobObject;
  }

  ready(): readonly Pod[] {
    return this.live.filter(
      ({ metadata, status }) =>
        metadata.deletionTimestamp === undefined &&
        status?.conditions?.some(
          (condition) => condition.type === 'Ready' && condition.status === 'True',
        ) === true,
    );
  }

  /** Images of the live tasks, by instance. */
  get images(): readonly string[] {
    return this.live.toSorted((left, right) => instanceOf(left) - instanceOf(right)).map(imageOf);
  }

  count(image: string): number {
    return this.images.filter((liveImage) => liveImage === image).length;
  }

  /** The node of each live task, sorted. */
  get agents(): readonly string[] {
    return this.live.map(({ spec }) => spec.nodeName ?? 'none').toSorted();
  }

  get readyUids(): readonly (string | undefined)[] {
    return this.ready().map(({ metadata }) => metadata.uid);
  }

  condition(type: string) {
    return this.conditionOf(SERVICE_JOBS, KEY.name, type);
  }

  /** Creates another ServiceJob of the role `eng`. */
  addService(name: string, spec: object): KubeObject {
    return this.make(SERVICE_JOBS, name, { role: 'eng', ...spec });
  }

  /** Makes the API server find the Pods of an image invalid. */
  refuseImage(image: string, message = 'no'): void {
    this.admit = (ref, pod) => {
      if (ref === PODS && imageOf(pod as Pod) === image) throw kubeError('invalid', message);
    };
  }

  /** Reason and message of the job's Ready condition. */
  get report(): string {
    return this.reportOf(KEY.name);
  }

  change({ image, ...spec }: ShopChange): void {
    const changed = image === undefined ? spec : { ...spec, template: { image } };
    this.editService('shop', changed);
  }

  /**
   * Deletes the Pods of the `count` highest-numbered ready instances, and waits until they have
   * ended.
   */
  async lose(count: number): Promise<void> {
    const lost = this.ready()
      .toSorted((left, right) => instanceOf(right) - instanceOf(left))
      .slice(0, count);
    for (const { metadata } of lost) this.api.delete(PODS, { ...KEY, name: metadata.name });
    const uids = new Set(lost.map(({ metadata }) => metadata.uid));
    await this.until('lost', () => !this.live.some(({ metadata }) => uids.has(metadata.uid)));
  }

  async until(what: string, holds: () => boolean, withinMs = 120_000): Promise<void> {
    const explain = () =>
      [what, this.images.join(' '), this.report, JSON.stringify(this.job.status?.update)].join(
        '; ',
      );
    await waitFor(this.clock, holds, withinMs, explain);
  }

  untilState(state: string, withinMs?: number): Promise<void> {
    return this.until(state, this.state(state), withinMs);
  }

  /** Waits until `report` contains the text. */
  untilReport(text: string, withinMs?: number): Promise<void> {
    return this.until(text, () => this.report.includes(text), withinMs);
  }

  untilReason(reason: string): Promise<void> {
    return this.until(reason, () => this.report.startsWith(reason));
  }

  async rollOut(image: string): Promise<void> {
    this.change({ image });
    await this.untilRolledOut(image);
  }

  /** Changes the image, and waits until that update has been rolled back. */
  async rollBackFrom(image: string): Promise<void> {
    this.change({ image });
    await this.untilState('ROLLED_BACK');
  }

  /** Returns a list to which the image of every further Pod is added. */
  watchStarts(): readonly string[] {
    const images: string[] = [];
    this.api.onCommit(({ ref, change }) => {
      if (ref.plural === PODS.plural && change.type === 'added')
        images.push(imageOf(change.object as Pod));
    });
    return images;
  }

  /** Records, by uid, how many milliseconds before its stop each Pod has left its Service. */
  watchServiceExits(isServing: (pod: Pod) => boolean): ReadonlyMap<string, number> {
    const [leftMs, pausesMs] = [new Map<string, number>(), new Map<string, number>()];
    this.api.onCommit(() => {
      const nowMs = this.clock.nowMs();
      for (const pod of this.live) {
        const { uid = '', deletionTimestamp } = pod.metadata;
        if (!isServing(pod) && !leftMs.has(uid)) leftMs.set(uid, nowMs);
        if (deletionTimestamp && !pausesMs.has(uid))
          pausesMs.set(uid, nowMs - (leftMs.get(uid) ?? nowMs));
      }
    });
    return pausesMs;
  }

  state(state: string): () => boolean {
    return () => this.job.status?.update?.state === state;
  }

  /** Waits until all instances run this image and its revision is marked good. */
  async untilRolledOut(image: string): Promise<void> {
    await this.until(
      `${image} is known to be good`,
      () =>
        this.images.every((liveImage) => liveImage === image) &&
        this.job.status?.revisions?.find((revision) => revision.good)?.image.split(', ')[0] ===
          image,
    );
    this.fewestReady = this.ready().length;
  }
}

export const imageOf = (pod: Pod): string => pod.spec.containers[0]?.image ?? '';
const instanceOf = (pod: Pod): number => Number(pod.metadata.labels?.['mezzo.dev/instance']);

export const shortTemplate = (image: string, cpus = '1') => ({
  image,
  resources: { cpus, mem: '64Mi' },
});
