import {
  createStage,
  readBase,
  readStage,
  readyOf,
} from '../../../common/model/stages/createStage.ts';
import {
  planStage,
  type StageRequest,
  stageNameOf,
} from '../../../common/model/stages/planStage.ts';
import type {
  Manifest,
  Place,
  StageApi,
  StageKind,
  StageManifest,
} from '../../../common/model/stages/types.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { CONFIG_MAPS, NAMESPACES, SECRETS, SERVICES } from '../../../common/schema/kubeKinds.ts';
import type { Service } from '../../../common/schema/kubeObjects.ts';
import { ROLES, SERVICE_JOBS, STAGES } from '../../../common/schema/mezzoKinds.ts';
import { directClient } from '../../support/fakeApi/directTransport.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { createTestOperator } from '../../support/testOperator.ts';
import { plainWorld } from '../exampleWorld.ts';

const REFS = [...MEZZO_KINDS.map(({ ref }) => ref), CONFIG_MAPS, SECRETS, SERVICES];
const refOf = (kind: StageKind) => REFS.find((ref) => ref.kind === kind) as ResourceRef;
const asSent = (value: object) => JSON.parse(JSON.stringify(value)) as KubeObject;
const pathOf = ({ namespace, name }: Omit<Place, 'kind'>): string =>
  namespace === undefined ? name : `${namespace}/${name}`;

function keyAt(path: string) {
  const [name = '', namespace] = path.split('/').toReversed();
  return namespace === undefined ? { name } : { name, namespace };
}

export const serviceSpec = (template: object = {}) => ({
  role: 'dev',
  discovery: { enabled: true },
  template: {
    image: 'shop:1',
    resources: { cpus: '100m' },
    ports: [{ name: 'http', containerPort: 80 }],
    ...template,
  },
});

/** The whole operator with the stage `shared`. Objects are addressed as `namespace/name`. */
export class StageCluster {
  readonly #world = plainWorld([4], { startMs: 100 });
  readonly clock = this.#world.clock;
  readonly api = this.#world.api;
  /** The operator's requests that match are forbidden. */
  forbidden: RegExp | undefined;
  killOperator: () => void = () => undefined;
  #operators = 0;

  constructor() {
    this.add(NAMESPACES, 'shared');
    this.add(ROLES, 'dev', { path: 'dev', namespaces: ['shared', 'team', 'stage-*'] });
    this.add(STAGES, 'shared', { role: 'dev', parameters: { CURRENCY: 'EUR', LEVEL: 'info' } });
    this.add(SERVICE_JOBS, 'shared/cart', { ...serviceSpec(), tier: 'production', instances: 2 });
    this.add(SERVICES, 'shared/db', {});
  }

  startOperator(): void {
    this.#operators += 1;
    const identity = `operator-${this.#operators}`;
    const clock = this.clock.forProcess();
    this.killOperator = () => clock.kill();
    const kube = directClient(this.api, identity, (what) =>
      clock.state === 'killed' || this.forbidden?.test(what) ? `no right to ${what}` : undefined,
    );
    void createTestOperator({ kube, clock, config: { identity } }).start();
  }

  settle(ms = 2_000): Promise<void> {
    return this.clock.advance(ms);
  }

  add(ref: ResourceRef, path: string, spec?: object, fields: object = {}): void {
    const apiVersion = [ref.group, ref.version].filter(Boolean).join('/');
    this.api.create(
      ref,
      asSent({ apiVersion, kind: ref.kind, metadata: keyAt(path), spec, ...fields }),
    );
  }

  find(ref: ResourceRef, path: string) {
    return this.api.peek(ref, keyAt(path));
  }

  async edit(ref: ResourceRef, path: string, spec: object): Promise<void> {
    this.api.patch(ref, keyAt(path), 'merge', { spec });
    await this.settle();
  }

  async remove(ref: ResourceRef, path: string): Promise<void> {
    this.api.delete(ref, keyAt(path));
    await this.settle();
  }

  ready(name: string) {
    return readyOf(this.find(STAGES, name) as Manifest as StageManifest);
  }

  /** Returns the namespace that answers to the name of a Service. */
  leadsTo(path: string): string | undefined {
    const service = this.find(SERVICES, path) as Service | undefined;
    return service?.spec.externalName?.split('.')[1] ?? service?.metadata.namespace;
  }

  /** Acts as `mezzo stage create ann`, which is interrupted after `writes` writes. */
  async create({
    from = 'shared',
    writes = Infinity,
    ...given
  }: Partial<StageRequest> & { from?: string; writes?: number } = {}): Promise<void> {
    const api = this.#userApi(writes);
    const request = { name: 'ann', owner: 'ann', ...given };
    const existing = await readStage(api, stageNameOf(request));
    const plan = planStage(request, {
      base: await readBase(api, from),
      existing,
      nowMs: this.clock.nowMs(),
    });
    if (!plan.ok) throw new Error(plan.refusal);
    try {
      await createStage(api, plan.value);
    } finally {
      await this.settle();
    }
  }

  #userApi(writes: number): StageApi {
    const { api, clock } = this;
    const untilMs = clock.nowMs() + 60_000;
    let left = writes;
    const write = (object: object): KubeObject => {
      if (left-- === 0) throw new Error('interrupted');
      return asSent(object);
    };
    return {
      find: async (place) => this.find(refOf(place.kind), pathOf(place)) as Manifest | undefined,
      list: async (kinds, namespace) =>
        kinds.flatMap((kind) =>
          api.list(refOf(kind), { namespace }).items.map((item) => ({ ...item, kind }) as Manifest),
        ),
      create: async (object) => {
        const isNew = this.find(refOf(object.kind), pathOf(object.metadata)) === undefined;
        if (isNew) api.create(refOf(object.kind), write(object));
        return isNew;
      },
      patch: async (place, patch) =>
        api.patch(refOf(place.kind), keyAt(pathOf(place)), 'merge', write(patch)),
      pause: () => clock.advance(500).then(() => clock.nowMs() < untilMs),
    };
  }
}
