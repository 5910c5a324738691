import { problemsIn } from '../../../common/model/problems/problemOf.ts';
import { stalledOf, type UpdatedJob } from '../../../common/model/update/situation.ts';
import type { ResourceRef } from '../../../common/ports/kubeApi.ts';
import {
  API_VERSION,
  MAINTENANCE_WINDOWS,
  type MaintenanceWindowObject,
  POOLS,
  QUOTAS,
  RESERVATIONS,
  ROLES,
  STAGES,
} from '../../../common/schema/mezzoKinds.ts';
import type { Link } from '../../wire.ts';
import { SharedReads } from '../activity/sharedReads.ts';
import type { ApiContext } from '../api/context.ts';
import { ask, type Identity } from '../kube/cluster.ts';
import type { Session } from '../session/sessions.ts';
import { ENDED_SHOWN_MS, type ObjectProblem } from './statusProblems.ts';

interface Listed extends Pick<UpdatedJob, 'status'> {
  readonly metadata: { readonly name: string };
  readonly spec?: { readonly path?: string; readonly role?: string } & Partial<Window>;
}
type Window = Pick<MaintenanceWindowObject['spec'], 'start' | 'durationSeconds'>;

/** Only a MaintenanceWindow has an end. */
const endOf = ({ spec }: Listed): number =>
  Date.parse(spec?.start ?? '') + 1_000 * (spec?.durationSeconds ?? 0) || Infinity;

const toRole = ({ spec }: Listed): Link => ({
  text: 'Role',
  path: `roles/${spec?.path ?? spec?.role}`,
});

/** The kinds whose conditions are not in the feed, with the page for an object of each. */
const KINDS: readonly { readonly ref: ResourceRef; readonly link: (object: Listed) => Link }[] = [
  { ref: ROLES, link: toRole },
  { ref: QUOTAS, link: toRole },
  { ref: RESERVATIONS, link: toRole },
  { ref: POOLS, link: () => ({ text: 'Pools', path: 'pools' }) },
  { ref: MAINTENANCE_WINDOWS, link: () => ({ text: 'Windows', path: 'maintenance' }) },
  { ref: STAGES, link: () => ({ text: 'Previews', path: 'stages' }) },
];

export interface ObjectFindings {
  readonly problems: readonly ObjectProblem[];
  /** The kinds that the user may not list, or that the API server has not listed in time. */
  readonly unread: readonly string[];
}

/**
 * Reads the problems of these kinds with the credentials of a user. All users who may list a kind
 * share one read of it, so the cost does not grow with their number.
 */
export class ObjectReads {
  readonly #context: Pick<ApiContext, 'cluster' | 'visibilities' | 'clock'>;
  readonly #reads: SharedReads<readonly ObjectProblem[] | undefined>;

  constructor(context: Pick<ApiContext, 'cluster' | 'visibilities' | 'clock'>) {
    this.#context = context;
    this.#reads = new SharedReads(context.clock, KINDS.length);
  }

  /** Never throws, because the overview must work without the API server. */
  async of(session: Session): Promise<ObjectFindings> {
    const found = await Promise.all(KINDS.map((kind) => this.#ofKind(session, kind)));
    return {
      problems: found.flatMap((problems) => problems ?? []),
      unread: KINDS.filter((_, at) => found[at] === undefined).map(({ ref }) => ref.kind),
    };
  }

  async #ofKind(session: Session, kind: (typeof KINDS)[number]) {
    const mayList = this.#context.visibilities.mayList(session, kind.ref).catch(() => false);
    if ((await this.#reads.soon(mayList)) !== true) return undefined;
    return await this.#reads.readSoon(kind.ref.kind, () => this.#read(session.identity, kind));
  }

  async #read(identity: Identity, { ref, link }: (typeof KINDS)[number]) {
    // Version 0 lets the API server answer from its cache.
    const path = `/apis/${API_VERSION}/${ref.plural}?resourceVersion=0`;
    const call = ask(this.#context.cluster, identity, { method: 'GET', path });
    const reply = await call.catch(() => undefined);
    if (reply?.status !== 200) return undefined;
    const { items } = JSON.parse(reply.text) as { readonly items: readonly Listed[] };
    return items
      .filter((object) => this.#context.clock.nowMs() - endOf(object) < ENDED_SHOWN_MS)
      .filter((object) => ref !== STAGES || stalledOf(object) !== undefined)
      .flatMap((object) =>
        problemsIn(ref.kind, object.status?.conditions).map((problem) => ({
          ...problem,
          about: ref === STAGES ? object.metadata.name : `${ref.kind} ${object.metadata.name}`,
          link: link(object),
        })),
      );
  }
}
