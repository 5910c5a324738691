import { LABEL } from '../../../common/model/labels.ts';
import type { KubeObject, ResourceRef } from '../../../common/ports/kubeApi.ts';
import { DISRUPTION_BUDGETS, LEASES, NODES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Node, Pod } from '../../../common/schema/kubeObjects.ts';
import {
  ADHOC_JOBS,
  MAINTENANCE_WINDOWS,
  POOLS,
  RESERVATIONS,
  type ReservationObject,
} from '../../../common/schema/mezzoKinds.ts';
import { type Commit, FakeApiServer } from '../../support/fakeApiServer.ts';
import { hasMetDefect } from '../kubelet.ts';
import { isReady } from '../model/facts/facts.ts';
import { cronTargetOf } from '../oracles.ts';
import { isMoment } from './moments.ts';

type Sign = (commit: Commit) => boolean;

const ofKind =
  <T>({ plural }: ResourceRef, test: (object: T) => unknown): Sign =>
  ({ ref, change }) =>
    ref.plural === plural && Boolean(test(change.object as T));
const moment =
  (name: Parameters<typeof isMoment>[0]): Sign =>
  (commit) =>
    isMoment(name, commit);
const placed = (label: string, value: RegExp): Sign =>
  ofKind<Pod>(
    PODS,
    ({ metadata, spec }) => spec.nodeName && value.test(metadata.labels?.[label] ?? ''),
  );

/** A feature counts if it has shown in the API server, not if it was only drawn. */
const SIGNS = {
  pools: ofKind<{ status?: object }>(POOLS, ({ status }) => status),
  framework: moment('a framework launches'),
  reservations: ofKind<ReservationObject>(RESERVATIONS, ({ status }) => status?.agents?.length),
  budgets: ofKind<KubeObject>(DISRUPTION_BUDGETS, ({ metadata }) => !metadata.ownerReferences),
  parts: placed('app', /-worker$/),
  moves: moment('a move begins'),
  bursts: moment('a burst runs'),
  guests: moment('a guest is released'),
  updates: moment('an update stops an instance'),
  'failed nodes': ofKind<Node>(NODES, (node) => !isReady(node)),
  'broken nodes': ofKind(PODS, hasMetDefect),
  'new leaders': ofKind<{ spec: { leaseTransitions?: number } }>(
    LEASES,
    ({ spec }) => spec.leaseTransitions,
  ),
  cron: ofKind(ADHOC_JOBS, cronTargetOf),
  'revocable work': placed(LABEL.tier, /^revocable$/),
  maintenance: ofKind<{ status?: { phase?: string } }>(
    MAINTENANCE_WINDOWS,
    ({ status }) => status?.phase === 'Active',
  ),
} satisfies Record<string, Sign>;

const API_FAULTS = 'API faults';
const NAMES = [...Object.keys(SIGNS), API_FAULTS];

/** Returns a function that lists the features that have shown so far. */
export function watchFeatures(api: FakeApiServer): (failedWrites: number) => readonly string[] {
  const unseen = new Map(Object.entries(SIGNS));
  api.onCommit((commit) => {
    for (const [name, shows] of unseen) if (shows(commit)) unseen.delete(name);
  });
  return (failedWrites) =>
    NAMES.filter((name) => (name === API_FAULTS ? failedWrites > 0 : !unseen.has(name)));
}

/** Counts the runs in which each pair of features has met. The rarest pair comes first. */
export const countPairs = (runs: readonly (readonly string[])[]) =>
  NAMES.flatMap((first, at) =>
    NAMES.slice(at + 1).map((second) => ({
      pair: `${first} and ${second}`,
      count: runs.filter((shown) => shown.includes(first) && shown.includes(second)).length,
    })),
  ).toSorted((left, right) => left.count - right.count);
