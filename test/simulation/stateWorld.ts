import { LABEL } from '../../common/model/labels.ts';
import { PERSISTENT_VOLUME_CLAIMS, PODS, STORAGE_CLASSES } from '../../common/schema/kubeKinds.ts';
import type { PersistentVolumeClaim, Pod } from '../../common/schema/kubeObjects.ts';
import { SERVICE_JOBS, type ServiceJobObject } from '../../common/schema/mezzoKinds.ts';
import { makeVolume, pretendScheduler } from '../support/pretendScheduler.ts';
import { Shop } from './shop.ts';

type Spec = Partial<ServiceJobObject['spec']>;

export const claimTemplates = (storage = '1Gi', storageClassName = 'local') => [
  {
    metadata: { name: 'data' },
    spec: {
      accessModes: ['ReadWriteOnce' as const],
      storageClassName,
      resources: { requests: { storage } },
    },
  },
];

/** A job of two instances, each with a volume that is local to one of the two nodes of 8 CPUs. */
export class StatefulShop extends Shop {
  /** Claims that two live Pods have mounted at the same time. */
  readonly mountedTwice = new Set<string>();
  /** Nodes on which kube-scheduler finds no volume. */
  readonly barren = new Set<string>();

  constructor(spec: Spec = {}, cpus = '1') {
    const volumes = [{ name: 'data', mountPath: '/data' }];
    super({
      instances: 2,
      template: { image: 'good:1', resources: { cpus }, volumes },
      volumeClaimTemplates: claimTemplates(),
      update: { watchSeconds: 1 },
      ...spec,
    });
    const { api } = this;
    this.make(STORAGE_CLASSES, 'local', {}, { volumeBindingMode: 'WaitForFirstConsumer' });
    pretendScheduler({ api, barren: this.barren });
    api.onCommit(() => {
      const names = this.live.flatMap((pod) => claimOf(pod) ?? []);
      for (const [at, name] of names.entries())
        if (names.indexOf(name) !== at) this.mountedTwice.add(name);
    });
  }

  get claims(): readonly PersistentVolumeClaim[] {
    return [...this.api.all(PERSISTENT_VOLUME_CLAIMS)] as PersistentVolumeClaim[];
  }

  /** Returns the live Pod of an instance. */
  pod(instance: number): Pod | undefined {
    return this.podsOf('shop').find(
      ({ metadata }) => metadata.labels?.[LABEL.instance] === String(instance),
    );
  }

  /**
   * Identifies the data that each instance sees: its claim, and the node on which it is mounted.
   */
  get data(): readonly string[] {
    return this.podsOf('shop')
      .map((pod) => {
        const claim = this.claims.find(({ metadata }) => metadata.name === claimOf(pod));
        return `${claim?.metadata.name} ${claim?.metadata.uid} ${pod.spec.nodeName}`;
      })
      .toSorted();
  }

  /** Reason and message of the condition VolumesUsable. */
  get volumeReport(): string {
    return this.reportOf('shop', 'VolumesUsable');
  }

  async untilReady(count = 2): Promise<void> {
    await this.until(`${count} instances are ready`, () => {
      const ready = this.ready();
      return this.podsOf('shop').filter((pod) => ready.includes(pod)).length === count;
    });
  }

  /** Creates a claim with a volume on the node, and a StatefulSet's Pod that mounts it. */
  statefulSetPod(instance: number, nodeName: string, cpu = '0'): void {
    const { api } = this;
    const claim = { namespace: 'apps', name: `data-shop-${instance}` };
    this.make(PERSISTENT_VOLUME_CLAIMS, claim.name, claimTemplates()[0]?.spec ?? {});
    makeVolume(api, claim, nodeName);
    const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: claim.name } }];
    const containers = [{ name: 'db', image: 'good:0', resources: { requests: { cpu } } }];
    this.make(PODS, `shop-${instance}`, { nodeName, containers, volumes });
  }

  /** Creates another job. */
  rival(name: string, cpus: string, spec: Spec): void {
    const template = { image: 'good:1', resources: { cpus } };
    this.make(SERVICE_JOBS, name, { role: 'eng', template, ...spec });
  }
}

const claimOf = ({ spec }: Pod): string | undefined =>
  spec.volumes?.[0]?.persistentVolumeClaim?.claimName;
