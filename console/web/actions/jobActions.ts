import { isUnderWay, revisionBefore } from '../../../common/model/revisions.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import type { AdhocJobObject, ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { countText, numberText } from '../../words/numbers.ts';
import type { Action, Target } from './plan.ts';
import { withManagerWarning } from './withManagerWarning.ts';
import { causeOf, deleted, MESSAGE, patched, rightTo, scaled } from './writes.ts';

export const targetOf = (kind: Target['kind'], object: KubeObject): Target => ({
  kind,
  namespace: object.metadata.namespace,
  name: object.metadata.name,
  cause: causeOf(object),
});

/**
 * The user must type a confirmation to stop more instances than this, or to stop at least half of a
 * job's instances.
 */
const MAX_UNCONFIRMED_STOPS = 10;

function scale(job: ServiceJobObject): Action {
  const target = targetOf('ServiceJob', job);
  const before = job.spec.instances ?? 1;
  return {
    name: 'scale',
    title: `Scale ${numberText(before)}`,
    right: rightTo('patch', target, 'scale'),
    takesMessage: true,
    fields: [{ name: 'count', label: 'Instances', value: String(before), kind: 'number' }],
    decide: ({ count = '', [MESSAGE]: message = '' }) => {
      const after = Number(count);
      if (!/^\d+$/.test(count) || after > 100_000) return 'must be a whole number up to 100,000';
      if (after === before) return 'it already has that many instances';
      const fewer = before - after;
      const isMuch = fewer > MAX_UNCONFIRMED_STOPS || (fewer > 0 && fewer * 2 >= before);
      return {
        changes: [{ what: 'instances', before: numberText(before), after: numberText(after) }],
        warnings: fewer > 0 ? [countText(fewer, 'instance stops', 'instances stop')] : [],
        ...(isMuch ? { typed: String(after) } : {}),
        // The scale subresource cannot store a reason.
        ...(message.trim() === ''
          ? scaled(target, after)
          : patched(target, { spec: { instances: after } }, message)),
        done: `${target.name} has ${countText(after, 'instance')} instead of ${numberText(before)}`,
        undo: { kind: 'patch', patch: { spec: { instances: before } } },
      };
    },
  };
}

function pause(job: ServiceJobObject): Action {
  const target = targetOf('ServiceJob', job);
  const isPaused = job.spec.update?.paused === true;
  const textOf = (paused: boolean): string => (paused ? 'paused' : 'active');
  return {
    name: 'pause',
    title: isPaused ? 'Resume update' : 'Pause update',
    right: rightTo('patch', target),
    takesMessage: true,
    decide: ({ [MESSAGE]: message }) => ({
      changes: [{ what: 'update', before: textOf(isPaused), after: textOf(!isPaused) }],
      warnings: isPaused
        ? []
        : ['instances keep the template they have; those that fail are still replaced'],
      ...patched(target, { spec: { update: { paused: !isPaused } } }, message),
      done: `the update of ${target.name} ${isPaused ? 'continues' : 'is paused'}`,
      undo: { kind: 'patch', patch: { spec: { update: { paused: isPaused } } } },
    }),
  };
}

function rollBack(job: ServiceJobObject): Action {
  const target = targetOf('ServiceJob', job);
  const { uid = '', namespace = '' } = job.metadata;
  const { revisions = [], templateHash } = job.status ?? {};
  const current = revisions.find(({ hash }) => hash === templateHash);
  const others = revisions.filter((candidate) => candidate !== current);
  const last = revisionBefore(revisions, templateHash);
  const pinned = job.spec.update?.revision;
  const name = (revision: number | undefined): string => {
    const found = revisions.find((candidate) => candidate.revision === revision);
    return found === undefined ? 'its template' : `revision ${revision}, ${found.image}`;
  };
  return {
    name: 'rollback',
    title: 'Roll back',
    right: rightTo('patch', target),
    takesMessage: true,
    fields: [
      {
        name: 'revision',
        label: 'To revision',
        value: String(last?.revision ?? ''),
        options: others.map(({ revision, image, good }) => [
          String(revision),
          `${revision}: ${image}${good ? ', ran everywhere' : ''}`,
        ]),
      },
    ],
    decide: ({ revision = '', [MESSAGE]: message }) => {
      const to = others.find((candidate) => String(candidate.revision) === revision);
      if (to === undefined) return 'there is no earlier revision; choose one';
      return {
        changes: [
          { what: 'runs', before: name(pinned ?? current?.revision), after: name(to.revision) },
        ],
        warnings: [
          `it keeps revision ${to.revision}, even if its template changes, until spec.update.revision is removed`,
        ],
        ...(current === undefined
          ? {}
          : { templates: { uid, namespace, before: current.revision, after: to.revision } }),
        ...patched(target, { spec: { update: { revision: to.revision } } }, message),
        done: `${target.name} is rolled back to revision ${to.revision}`,
        undo: { kind: 'patch', patch: { spec: { update: { revision: pinned ?? null } } } },
      };
    },
  };
}

function restart(job: ServiceJobObject, nowMs: number): Action {
  const target = targetOf('ServiceJob', job);
  const { instances = 1, update } = job.spec;
  return {
    name: 'restart',
    title: 'Restart',
    right: rightTo('patch', target),
    takesMessage: true,
    decide: ({ [MESSAGE]: message }) => ({
      changes: [
        {
          what: 'instances',
          before: 'keep running',
          after: `are replaced, ${countText(update?.batchSize ?? 1, 'at a time', 'at a time')}`,
        },
      ],
      warnings: [countText(instances, 'instance restarts', 'instances restart')],
      ...patched(target, { spec: { update: { restart: new Date(nowMs).toISOString() } } }, message),
      done: `the instances of ${target.name} are being replaced`,
      undo: { kind: 'none', why: 'pause the update to stop it' },
    }),
  };
}

/** The delete action. It appears only in the menu, away from the common actions. */
export function remove(target: Target, what: string): Action {
  return {
    name: 'delete',
    title: 'Delete',
    right: rightTo('delete', target),
    isRisky: true,
    decide: () => ({
      changes: [{ what: target.kind, before: target.name, after: 'deleted' }],
      warnings: [what],
      typed: target.name,
      ...deleted(target),
      done: `${target.name} is deleted`,
      undo: { kind: 'none', why: 'this cannot be undone; keep its YAML if you may need it again' },
    }),
  };
}

/** Actions shown as buttons on the page, and actions in its menu. */
export interface ActionSet {
  readonly shown: readonly Action[];
  readonly more: readonly Action[];
}

export function serviceJobActions(job: ServiceJobObject, nowMs: number): ActionSet {
  const { update, revisions = [], counts } = job.status ?? {};
  const isUpdating = isUnderWay(update?.state) || job.spec.update?.paused === true;
  const warned = (action: Action): Action => withManagerWarning(job, action);
  return {
    shown: [
      ...(isUpdating ? [pause(job)] : []),
      ...(revisions.length > 1 ? [rollBack(job)] : []),
      restart(job, nowMs),
      scale(job),
    ].map(warned),
    more: [
      ...(isUpdating ? [] : [pause(job)]),
      remove(targetOf('ServiceJob', job), stopsText(counts?.running)),
    ].map(warned),
  };
}

export const adhocJobActions = (job: AdhocJobObject): ActionSet => ({
  shown: [],
  more: [remove(targetOf('AdhocJob', job), stopsText(job.status?.counts?.running))].map((action) =>
    withManagerWarning(job, action),
  ),
});

const stopsText = (running = 0): string =>
  countText(running, 'running instance stops', 'running instances stop');
