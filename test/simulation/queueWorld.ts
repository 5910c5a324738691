import { LABEL } from '../../common/model/labels.ts';
import { ADHOC_JOBS, type AdhocJobObject, SERVICE_JOBS } from '../../common/schema/mezzoKinds.ts';
import { pretendKubelet } from '../support/pretendKubelet.ts';
import type { ConfigChanges } from '../support/testOperator.ts';
import { waitFor } from '../support/waitFor.ts';
import { ExampleWorld } from './exampleWorld.ts';
import { ONE_CPU, podTemplateOf } from './jobs.ts';

/** A task of one CPU. It ends after `seconds`, or never with 0. */
export const taskOf = (seconds = 0, more: object = {}) => ({
  template: { image: `runs:${seconds}`, resources: { cpus: '1', mem: '16Mi', ...more } },
});

/** An endless task of one CPU, with these fields in the spec of its Pod. */
export const podWith = (spec: object) => ({ podTemplate: podTemplateOf('runs:0', ONE_CPU, spec) });

/** Test fixture: the whole operator in simulated time, with jobs of several roles. */
export class QueueWorld extends ExampleWorld {
  /** The job of each task that has started, in order. */
  readonly starts: string[] = [];
  /** How long the Pods of a job take to stop, if not the default. */
  readonly stopMs = new Map<string, number>();

  /** `roles` has the spec of each role, by path. */
  constructor(roles: Readonly<Record<string, object>>) {
    super();
    for (const [path, spec] of Object.entries(roles)) this.role(path, spec);
    pretendKubelet({
      api: this.api,
      stopMsOf: ({ metadata }) => this.stopMs.get(metadata.labels?.[LABEL.job] ?? ''),
      stepsOf: ({ metadata, spec }) => {
        this.starts.push(metadata.labels?.[LABEL.job] ?? '');
        const afterMs = 1_000 * Number(spec.containers[0]?.image?.split('runs:')[1]);
        return afterMs > 0 ? [{ afterMs, exitCode: 0 }] : [];
      },
    });
  }

  /** Adds the nodes `PREFIX-1` and so on, with 2 CPUs unless `more` says otherwise. */
  nodes(prefix: string, count: number, more: Readonly<Record<string, string>> = {}): this {
    for (let number = 1; number <= count; number++)
      this.addNode(`${prefix}-${number}`, { cpu: '2', ...more });
    return this;
  }

  async start(config: ConfigChanges = {}): Promise<this> {
    await this.startLeader({ config });
    await this.clock.advance(1_000);
    return this;
  }

  batch(name: string, role: string, instances: number, spec: object = taskOf()): void {
    this.make(ADHOC_JOBS, name, { role, instances, ...spec });
  }

  service(name: string, role: string, instances: number, spec: object = taskOf()): void {
    this.make(SERVICE_JOBS, name, { role, instances, ...spec });
  }

  /** Returns the node of each live task of a job, if the node's name has the prefix. */
  agentsOf(job: string, prefix = ''): readonly string[] {
    return this.podsOf(job)
      .map(({ spec }) => spec.nodeName ?? 'unbound')
      .filter((node) => node.startsWith(prefix));
  }

  pendingOf(name: string) {
    return (this.get(ADHOC_JOBS, name) as AdhocJobObject).status?.pending;
  }

  async untilStarts(count: number, withinMs: number): Promise<void> {
    const explain = () => `only ${this.starts.length} of ${count} tasks have started`;
    await waitFor(this.clock, () => this.starts.length >= count, withinMs, explain);
  }
}
