import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import { NAMESPACE } from '../jobs.ts';
import { type Change, type JobPlan, resized } from '../model/changes.ts';
import type { Finding } from '../model/finding.ts';
import type { Books } from '../safety/check.ts';
import { borrowPolicy } from './borrowPolicy.ts';
import { BatchJob, CustomOwner, Deployment, hostGuests, SparkApplication } from './controllers.ts';
import { GATE } from './guestFacts.ts';
import { judgeGuests, watchGuestWrites } from './guestOracles.ts';
import { guestTemplate } from './guestPlan.ts';
import type { PodOwner } from './podOwner.ts';

interface JobFields {
  readonly movable?: boolean;
  /** Of a batch Job. */
  readonly activeDeadlineSeconds?: number;
  readonly gang?: { readonly minCount: number; readonly timeoutSeconds: number };
}

/** A new leader first waits for the lease, and then for the writes of the former one. */
const PATIENCE_MS = 90_000;

/** Runs and judges the guests of a story. They are gated by hand, so other Pods stay foreign. */
export class StoryGuests {
  readonly findings: Finding[] = [];
  readonly scheduler: ReturnType<typeof hostGuests>;
  readonly #api: FakeApiServer;
  readonly #owners = new Map<string, PodOwner>();
  #suspectedMs = new Map<string, number>();

  constructor(books: Books) {
    const { api } = books.facts;
    this.#api = api;
    this.scheduler = hostGuests(api, 5);
    api.admissions.add(borrowPolicy(api));
    watchGuestWrites(books, (finding) => this.findings.push(finding));
  }

  /** Judges the state, and returns whether the operator still has time to correct it. */
  judgeState(): boolean {
    const nowMs = this.#api.clock.monotonicMs();
    const found = judgeGuests(this.#api);
    const sinceMs = ({ message }: Finding): number => this.#suspectedMs.get(message) ?? nowMs;
    this.#suspectedMs = new Map(found.map((finding) => [finding.message, sinceMs(finding)]));
    if (this.findings.length === 0)
      this.findings.push(...found.filter((finding) => nowMs - sinceMs(finding) > PATIENCE_MS));
    return found.length > 0 && this.findings.length === 0;
  }

  /** Applies a change, unless it does not concern a guest. Returns whether it did. */
  apply(change: Change): boolean {
    if (change.kind === 'job' && change.isGuest) this.#owners.set(change.name, this.#start(change));
    const owner = this.#owners.get(change.name);
    if (owner === undefined || ('of' in change && change.of === 'budget')) return false;
    if (change.kind === 'delete') owner.remove();
    if (change.kind === 'edit') owner.scale((change.spec as { instances: number }).instances);
    if (change.kind === 'restart' && owner instanceof Deployment) owner.rollOut();
    if (change.kind === 'resize' && owner instanceof Deployment)
      owner.rollOut(resized(owner.template, change));
    return true;
  }

  #start(plan: JobPlan): PodOwner {
    const { name, instances: replicas, isAdhoc } = plan;
    const { gang, movable, activeDeadlineSeconds }: JobFields = plan.spec ?? {};
    const annotations = gang && {
      'mezzo.dev/gang-size': String(gang.minCount),
      'mezzo.dev/gang-timeout-seconds': String(gang.timeoutSeconds),
    };
    const template = guestTemplate(name, {
      ...plan,
      annotations: { ...plan.annotations, ...annotations },
      ...(movable !== undefined && { labels: { 'mezzo.dev/movable': String(movable) } }),
      podSpec: { schedulingGates: [{ name: GATE }] },
    });
    const options = { api: this.#api, name, namespace: NAMESPACE, replicas, template };
    if (plan.owner === 'Spark')
      return Object.assign(new SparkApplication({ ...options, replicas: replicas - 1 }), {
        isStep: true,
      });
    if (plan.owner) return new CustomOwner(options, plan.owner);
    if (isAdhoc) return Object.assign(new BatchJob(options), { activeDeadlineSeconds });
    const deployment = new Deployment(options);
    if (plan.surges) deployment.strategy = { maxSurge: '25%', maxUnavailable: '25%' };
    if (plan.staysWhole) deployment.strategy = { maxSurge: 1, maxUnavailable: 0 };
    return deployment;
  }
}
