import { PODS, SECRETS } from '../../../common/schema/kubeKinds.ts';
import { SERVICE_JOBS } from '../../../common/schema/mezzoKinds.ts';
import type { FakeApiServer } from '../../support/fakeApiServer.ts';
import type { VersionKubelets } from './kubelets.ts';
import { isGood, readyOf, type Scene } from './scene.ts';
import {
  type Action,
  JOB,
  SECRET,
  type Settings,
  type Story,
  templateOf,
  type Version,
} from './story.ts';

/** What the owner has asked for and seen. The oracles compare the job with it. */
export interface Notes {
  readonly settings: Settings;
  /** The version in the spec. */
  template: Version;
  /** The rollback by hand that holds. */
  rollback: { readonly version: Version; readonly atMs: number } | undefined;
  /** When the owner last asked for another version. */
  askedMs: number;
  instances: number;
  /** The last change of `instances`. */
  scaled: { readonly from: number; readonly generation: number; seenMs?: number } | undefined;
  isPaused: boolean;
  /** The version whose update the owner last aborted. */
  aborted: Version | undefined;
  abortedMs: number | undefined;
  /** The last restart. `isRefused` is true if the job reported a refused template at the time. */
  restart: { readonly atMs: number; readonly isRefused: boolean } | undefined;
  rotatedMs: number | undefined;
  /** The instance numbers at the last rest; undefined after scaling. */
  numbers: string | undefined;
  /** The versions that certainly ran on all instances for a whole watch, the latest last. */
  proven: readonly Version[];
  /** The latest proven version, and later ones that the operator may have seen on all instances. */
  fallbacks: ReadonlySet<Version>;
  /** The versions that had a Pod on a node when it died. */
  readonly onDeadNodes: Set<Version>;
  /** When each node died, by its name. */
  readonly nodesLostMs: Map<string, number>;
  /** When a Pod or a node was last lost. */
  lostMs: number;
  /** The node that each change of the constraints excluded, the latest last. */
  readonly excluded: (string | undefined)[];
}

export const askedOf = ({ rollback, template }: Notes): Version => rollback?.version ?? template;

export interface OwnerOptions {
  readonly api: FakeApiServer;
  readonly kubelets: VersionKubelets;
  readonly story: Story;
}

/** Carries out the actions of a story on the API server, and keeps notes of them. */
export class Owner {
  readonly notes: Notes;
  readonly #options: OwnerOptions;
  /** The versions that were asked for since the last one was proven. */
  readonly #unproven = new Set<Version>();
  #changes = 0;

  constructor(options: OwnerOptions) {
    const { settings, first, instances } = options.story;
    this.#options = options;
    this.notes = {
      settings,
      template: first,
      rollback: undefined,
      askedMs: 0,
      instances,
      scaled: undefined,
      isPaused: false,
      aborted: undefined,
      abortedMs: undefined,
      restart: undefined,
      rotatedMs: undefined,
      numbers: Array.from({ length: instances }, (_item, at) => at).join(' '),
      proven: [],
      fallbacks: new Set(),
      onDeadNodes: new Set(),
      nodesLostMs: new Map(),
      lostMs: 0,
      excluded: [],
    };
  }

  /**
   * Whether the action must wait for the operator. Some actions read the status. A rollback and a
   * new template that the operator sees together are one manifest to it, whatever their order.
   */
  mustWait({ kind }: Action, { spec, isObserved }: Scene): boolean {
    const hasRevision = spec.update?.revision !== undefined;
    if (kind === 'apply') return hasRevision && !isObserved;
    if (kind !== 'rollBack' && kind !== 'approve' && kind !== 'abort') return false;
    return !isObserved || (hasRevision && this.notes.rollback === undefined);
  }

  /** Returns a description of the action, or undefined if the action does not apply. */
  act(action: Exclude<Action, { kind: 'killOperator' }>, scene: Scene): string | undefined {
    const { notes } = this;
    switch (action.kind) {
      case 'apply':
        return this.#apply(action.version, scene);
      case 'rollBack':
        return this.#rollBack(action.restarts, scene);
      case 'undoRollback':
        if (notes.rollback === undefined) return undefined;
        notes.rollback = undefined;
        notes.askedMs = scene.nowMs;
        return this.#update('undo the rollback', { revision: null });
      case 'restart':
        return this.#update('restart', this.#restart(scene));
      case 'scale':
        return this.#scale(action.instances, scene);
      case 'pause':
      case 'resume':
        if (notes.isPaused === (action.kind === 'pause')) return undefined;
        notes.isPaused = !notes.isPaused;
        return this.#update(action.kind, { paused: notes.isPaused });
      case 'approve':
        return scene.approval && this.#update('approve', { approved: scene.approval });
      case 'abort':
        return this.#abort(scene);
      case 'rotateSecret':
        return this.#rotateSecret(scene);
      case 'constrain':
        return this.#constrain(action, scene);
      case 'losePod':
      case 'loseNode':
        return this.#lose(action, scene);
    }
  }

  /** Notes which versions have worked, and when the operator saw the last scaling. */
  observe(scene: Scene): void {
    const { notes } = this;
    if (
      notes.scaled !== undefined &&
      (scene.status.observedGeneration ?? 0) >= notes.scaled.generation
    )
      notes.scaled.seenMs ??= scene.nowMs;
    const ready = readyOf(scene);
    for (const version of this.#unproven.add(askedOf(notes))) {
      const count = ready.filter((other) => other.version === version).length;
      if (isGood(version) && count >= notes.instances && !notes.fallbacks.has(version))
        notes.fallbacks = new Set([...notes.fallbacks, version]);
    }
    if (scene.isObserved && scene.isReady && scene.status.update?.state === 'ROLLED_FORWARD')
      this.prove();
  }

  /** Notes that the requested version has run on all instances for a whole watch. */
  prove(): void {
    const { notes } = this;
    const asked = askedOf(notes);
    if (!isGood(asked)) return;
    notes.proven = [...notes.proven.filter((version) => version !== asked), asked];
    notes.fallbacks = new Set([asked]);
    this.#unproven.clear();
  }

  #apply(version: Version, { nowMs }: Scene): string {
    const { notes } = this;
    notes.template = version;
    notes.rollback = undefined;
    notes.askedMs = nowMs;
    this.#patch(templateOf(notes.settings, version));
    return `apply ${describeVersion(version)}`;
  }

  /** Returns to the latest proven version that is neither requested nor in the spec. */
  #rollBack(restarts: boolean, scene: Scene): string | undefined {
    const { notes } = this;
    const version = notes.proven.findLast(
      (proven) => proven !== askedOf(notes) && proven !== notes.template,
    );
    const { revision } =
      scene.status.revisions?.find(({ image }) => image === version?.image) ?? {};
    if (version === undefined || revision === undefined) return undefined;
    notes.rollback = { version, atMs: scene.nowMs };
    notes.askedMs = scene.nowMs;
    notes.fallbacks = new Set([...notes.fallbacks, version]);
    const fields = { revision, ...(restarts && this.#restart(scene)) };
    return this.#update(`roll back to ${version.image}`, fields);
  }

  #restart({ nowMs, isObserved, reason }: Scene): object {
    this.#changes += 1;
    this.notes.restart = { atMs: nowMs, isRefused: isObserved && reason === 'PodInvalid' };
    return { restart: `r${this.#changes}` };
  }

  #scale(instances: number, { generation }: Scene): string | undefined {
    const { notes } = this;
    if (instances === notes.instances) return undefined;
    notes.scaled = { from: notes.instances, generation: generation + 1 };
    notes.instances = instances;
    notes.numbers = undefined;
    this.#patch({ instances });
    return `scale to ${instances}`;
  }

  #abort({ status, nowMs }: Scene): string | undefined {
    const { state, revision } = status.update ?? {};
    if (state !== 'ROLLING_FORWARD' && state !== 'ROLL_FORWARD_PAUSED') return undefined;
    const asked = askedOf(this.notes);
    // While a template is refused, the status still describes the update before it.
    const entry = status.revisions?.find((candidate) => candidate.revision === revision);
    if (entry?.image !== asked.image) return undefined;
    this.notes.aborted = asked;
    this.notes.abortedMs = nowMs;
    return this.#update('abort', { abort: revision });
  }

  #rotateSecret({ nowMs }: Scene): string {
    this.#changes += 1;
    this.notes.rotatedMs = nowMs;
    const data = { password: btoa(`password ${this.#changes}`) };
    this.#options.api.patch(SECRETS, SECRET, 'merge', { data }, { by: 'owner' });
    return 'rotate the secret';
  }

  #constrain({ excludes }: Extract<Action, { kind: 'constrain' }>, scene: Scene): string {
    const nodes = scene.instances.map(({ pod }) => pod.spec.nodeName);
    const node =
      typeof excludes === 'number'
        ? nodes[excludes % nodes.length]
        : { unused: 'node-0', nothing: undefined }[excludes];
    this.notes.excluded.push(node);
    const constraint = { attribute: 'hostname', operator: 'NotIn', values: [node] };
    this.#patch({ constraints: node === undefined ? null : [constraint] });
    return `exclude ${node ?? 'no node'}`;
  }

  #lose({ kind, pick }: Extract<Action, { pick: number }>, scene: Scene): string | undefined {
    const { api, kubelets } = this.#options;
    const candidates = scene.instances.filter(
      ({ pod, isStopping }) => !isStopping && kubelets.isUp(pod.spec.nodeName ?? ''),
    );
    const { name, pod } = candidates[pick % candidates.length] ?? {};
    const node = pod?.spec.nodeName;
    if (name === undefined || !node) return undefined;
    if (kind === 'loseNode') return this.loseNode(node, scene);
    this.notes.lostMs = scene.nowMs;
    api.delete(PODS, { ...JOB, name }, { by: 'owner' });
    return `lose Pod ${name}`;
  }

  /** Lets a node die, and returns a description of the loss. */
  loseNode(node: string, scene: Scene): string {
    const there = scene.instances.filter((instance) => instance.pod.spec.nodeName === node);
    for (const { version } of there) this.notes.onDeadNodes.add(version);
    this.notes.nodesLostMs.set(node, scene.nowMs);
    this.notes.lostMs = scene.nowMs;
    this.#options.kubelets.loseNode(node);
    return `lose ${node} with ${there.map((instance) => instance.name).join(', ')}`;
  }

  #update(what: string, update: object): string {
    this.#patch({ update });
    return `${what} ${JSON.stringify(update).replaceAll('"', '')}`;
  }

  #patch(spec: object): void {
    this.#options.api.patch(SERVICE_JOBS, JOB, 'merge', { spec }, { by: 'owner' });
  }
}

export function describeVersion({ image, ports, usesSecret }: Version): string {
  const listed = Object.entries(ports).map(([name, port]) => `${name}=${port}`);
  return `${image} (${listed.join(' ')}${usesSecret ? ', reads the secret' : ''})`;
}
