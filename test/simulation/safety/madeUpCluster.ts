import { ANNOTATION, LABEL } from '../../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { EVENTS, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import { QUOTAS, ROLES, SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import { MEZZO_KINDS } from '../../support/fakeApi/mezzoKinds.ts';
import { evictPod } from '../../support/fakeApi/podSubresources.ts';
import { FakeApiServer } from '../../support/fakeApiServer.ts';
import { FakeClock } from '../../support/fakeClock.ts';
import type { Lag } from '../model/facts/facts.ts';
import { watchSafety } from './safety.ts';

const keyFor = ({ namespaced }: ResourceRef, name: string) =>
  namespaced ? { name, namespace: 'apps' } : { name };

const nodeStatus = (ready: string, nowMs: number, pods = '110') => ({
  allocatable: { cpu: '4', memory: '8Gi', pods },
  conditions: [{ type: 'Ready', status: ready, lastTransitionTime: new Date(nowMs).toISOString() }],
});

interface Launch {
  /** Further limits of a borrower. */
  readonly limits?: object;
  readonly node?: string;
  /** Default: the size of the job's tasks. */
  readonly cpus?: number;
  readonly templateHash?: string;
  readonly annotations?: { readonly [name: string]: string };
}

interface JobSpec {
  readonly role?: string;
  readonly tier?: string;
  readonly cpus?: number;
  readonly [field: string]: unknown;
}

/** Two nodes of 4 CPUs without an operator. A test sends the operator's writes itself. */
export class MadeUpCluster {
  readonly clock = new FakeClock();
  readonly api = new FakeApiServer({ clock: this.clock, kinds: MEZZO_KINDS });
  /** The kinds of the findings so far. */
  readonly found: string[] = [];
  readonly safety: ReturnType<typeof watchSafety>;
  operator = 'operator-1';
  readonly #jobs = new Map<string, JobSpec>();
  #writes = 0;

  constructor(lag: Lag = {}) {
    this.safety = watchSafety(this.api, ({ kind }) => this.found.push(kind), lag);
    for (const name of ['node-1', 'node-2'])
      this.api.create(NODES, {
        metadata: { name, labels: { zone: name } },
        status: nodeStatus('True', this.clock.nowMs()),
      } as KubeObject);
    for (const path of ['eng', 'eng/web', 'ops'])
      this.create(ROLES, path.replace('/', '-'), { path });
  }

  setNode(name: string, ready: string, pods?: string): void {
    const status = nodeStatus(ready, this.clock.nowMs(), pods);
    this.api.patch(NODES, { name }, 'merge', { status }, { subresource: 'status' });
  }

  create(ref: ResourceRef, name: string, spec: object): void {
    this.api.create(ref, { metadata: keyFor(ref, name), spec } as KubeObject, { by: 'user' });
  }

  edit(ref: ResourceRef, name: string, spec: object): void {
    this.api.patch(ref, keyFor(ref, name), 'merge', { spec }, { by: 'user' });
  }

  quota(role: string, spec: object): void {
    this.create(QUOTAS, role.replace('/', '-'), { role, ...spec });
  }

  job(name: string, given: JobSpec = {}): void {
    const { cpus = 2, ...spec } = { role: 'eng/web', tier: 'preemptible', instances: 1, ...given };
    this.#jobs.set(name, { ...spec, cpus });
    const template = { image: 'a:1', resources: { cpus } };
    this.create(SERVICE_JOBS, name, 'podTemplate' in spec ? spec : { ...spec, template });
  }

  /** Creates the running task `JOB-INSTANCE`, or `JOB-INSTANCE-SUFFIX`. */
  launch(
    name: string,
    { node = 'node-1', annotations = {}, templateHash, limits, ...size }: Launch = {},
  ): void {
    const [job = '', instance = ''] = name.split('-');
    const { role = '', tier = '', cpus } = { ...this.#jobs.get(job), ...size };
    const labels = {
      [LABEL.framework]: 'mezzo',
      [LABEL.jobUid]: this.api.get(SERVICE_JOBS, keyFor(SERVICE_JOBS, job)).metadata.uid,
      [LABEL.instance]: instance,
      [LABEL.role]: role.replace('/', '.'),
      [LABEL.tier]: tier,
      ...(templateHash && { [LABEL.templateHash]: templateHash }),
    };
    const resources =
      tier === 'revocable'
        ? {
            requests: { cpu: '0' },
            limits: {
              cpu: `${cpus}`,
              'mezzo.dev/revocable-cpu': `${1000 * (cpus ?? 0)}`,
              ...limits,
            },
          }
        : { requests: { cpu: `${cpus}` } };
    const containers = [{ name: 'task', image: 'a:1', resources }];
    const key = keyFor(PODS, name);
    const pod = { metadata: { ...key, labels, annotations }, spec: { nodeName: node, containers } };
    this.api.create(PODS, pod as KubeObject, { by: this.operator });
    const status = { phase: 'Running', conditions: [{ type: 'Ready', status: 'True' }] };
    this.api.patch(PODS, key, 'merge', { status }, { subresource: 'status', by: 'kubelet' });
  }

  reject(name: string): void {
    const status = { phase: 'Failed', reason: 'OutOfcpu', message: 'Pod was rejected: no CPU' };
    const options = { subresource: 'status', by: 'kubelet' } as const;
    this.api.patch(PODS, keyFor(PODS, name), 'merge', { status }, options);
  }

  annotate(name: string, annotations: object): void {
    const patch = { metadata: { annotations } };
    this.api.patch(PODS, keyFor(PODS, name), 'merge', patch, { by: this.operator });
  }

  /** Begins to stop a task. All victims belong to one preemption. */
  stop(name: string, intent: 'restart' | 'preempt' | 'kill' | 'drain'): void {
    const preemption = intent === 'preempt' && { [ANNOTATION.preemptedBy]: 'first' };
    this.annotate(name, { [ANNOTATION.intent]: intent, ...preemption });
    const options = { by: this.operator, gracePeriodSeconds: 100 };
    if (intent === 'preempt') evictPod(this.api, keyFor(PODS, name), options);
    else this.api.delete(PODS, keyFor(PODS, name), options);
  }

  end(name: string): void {
    this.api.delete(PODS, keyFor(PODS, name), { by: 'kubelet', gracePeriodSeconds: 0 });
  }

  /** Lets time pass. The operator writes at its beginning and its end, which shows that it leads. */
  async lead(seconds: number): Promise<void> {
    this.#write();
    await this.clock.advance(seconds * 1000);
    this.#write();
  }

  #write(): void {
    this.#writes += 1;
    this.api.create(
      EVENTS,
      { metadata: keyFor(EVENTS, `e${this.#writes}`) },
      { by: this.operator },
    );
  }
}
