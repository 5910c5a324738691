import { hasWorked } from '../../../common/model/revisions.ts';
import { decideUpdateAction } from '../../../common/model/update/actions.ts';
import { revisionLeft, staysPinned } from '../../../common/model/update/afterEdit.ts';
import type { ActionRequest, UpdateAction } from '../../../common/model/update/outcome.ts';
import { defaultRollbackTarget, delaysOfChange } from '../../../common/model/update/rules.ts';
import {
  currentRevision,
  hasNewTemplate,
  type Situation,
  situationOf,
} from '../../../common/model/update/situation.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import type { Action, Field, Plan, Values } from './plan.ts';
import { MESSAGE, patched, rightTo, targetOf } from './writes.ts';

const TITLES = {
  approve: 'Approve',
  retry: 'Try again',
  follow: 'Follow the template again',
  pause: 'Pause update',
  resume: 'Resume update',
  abort: 'Abort',
  rollback: 'Roll back',
  restart: 'Restart',
} as const satisfies Record<UpdateAction, string>;

/** The buttons that the page shows in each situation. Other actions that apply are in its menu. */
const BUTTONS: Readonly<Record<Situation, readonly UpdateAction[]>> = {
  idle: ['resume', 'rollback', 'restart'],
  rolling: ['pause', 'abort', 'rollback'],
  paused: ['resume', 'abort', 'rollback'],
  awaitsApproval: ['approve', 'abort', 'rollback'],
  awaitsWebhook: ['pause', 'abort', 'rollback'],
  awaitsPulse: ['pause', 'abort', 'rollback'],
  aborted: ['resume', 'rollback'],
  rolledBack: ['retry', 'rollback', 'restart'],
  rolledBackByHand: ['follow', 'rollback', 'restart'],
  failed: ['retry', 'rollback'],
  refused: ['rollback', 'restart'],
  blocked: ['follow', 'rollback'],
  deleting: [],
};

const nameOf = (action: UpdateAction): string => `“${TITLES[action]}”`;

/** Explains why an action cannot be undone. Writing the former value back undoes any other. */
const NO_UNDO: { readonly [action in UpdateAction]?: string } = {
  restart: 'instances that have been replaced stay so',
  retry: 'abort the update or roll back to stop it',
  follow: 'roll back again to stop it',
  approve: 'abort the update or roll back to stop it',
};

/** The inputs of the actions that have any. */
const FIELDS: {
  readonly [action in UpdateAction]?: (job: ServiceJobObject, chosen: string) => Field;
} = {
  approve: (job) => {
    const { approval = '/all' } = job.status?.update ?? {};
    const all = ['all', 'all steps of this update'] as const;
    const options = approval.endsWith('/all') ? [all] : [['next', 'this step'] as const, all];
    return { name: 'steps', label: 'Steps', value: options[0]?.[0] ?? '', options };
  },
  rollback: (job, chosen) => {
    const suggested = defaultRollbackTarget(job);
    const current = currentRevision(job);
    const choices = (job.status?.revisions ?? []).filter(
      (entry) => entry !== current || entry === suggested,
    );
    const options = choices.map((entry) => {
      const state = entry === current ? ', current' : hasWorked(entry) ? ', worked' : '';
      return [String(entry.revision), `${entry.revision}: ${entry.image}${state}`] as const;
    });
    return {
      name: 'revision',
      label: 'To revision',
      value: options.some(([value]) => value === chosen)
        ? chosen
        : String(suggested?.revision ?? ''),
      options: suggested === undefined ? [['', 'choose one'], ...options] : options,
    };
  },
};

/** Returns the revisions whose templates the panel of a rollback compares. */
function templatesOf(job: ServiceJobObject, after: number | undefined): Pick<Plan, 'templates'> {
  const { uid = '', namespace = '' } = job.metadata;
  const before = currentRevision(job)?.revision;
  return before === undefined || after === undefined || before === after
    ? {}
    : { templates: { uid, namespace, before, after } };
}

function actionOf(
  action: UpdateAction,
  job: ServiceJobObject,
  request: ActionRequest,
  chosen: string,
): Action {
  const target = targetOf('ServiceJob', job);
  const field = FIELDS[action]?.(job, chosen);
  const decide = ({ revision = '', steps, [MESSAGE]: message }: Values): Plan | string => {
    const to = revision === '' ? undefined : Number(revision);
    const outcome = decideUpdateAction(action, job, { ...request, to, all: steps === 'all' });
    if (outcome.kind !== 'Change') return outcome.text;
    return {
      changes: [],
      summary: outcome.text,
      warnings: outcome.notes,
      ...templatesOf(job, to),
      ...patched(target, { spec: { update: outcome.fields } }, message),
      done: `${target.name}: ${outcome.text}`,
      noUndo: NO_UNDO[action],
    };
  };
  return {
    name: action,
    title: TITLES[action],
    right: rightTo('patch', target),
    takesMessage: true,
    ...(field === undefined ? {} : { fields: [field] }),
    decide,
  };
}

/** Returns the actions on a job's update that would change something now. */
export function updateActions(job: ServiceJobObject, nowMs: number, chosen = '') {
  const request = { nowIso: new Date(nowMs).toISOString(), nameOf };
  const situation = situationOf(job);
  const changes = (action: UpdateAction, to?: number): boolean =>
    decideUpdateAction(action, job, { ...request, to, all: true }).kind === 'Change';
  const applies = (action: UpdateAction): boolean =>
    action === 'rollback'
      ? (job.status?.revisions ?? []).some(({ revision }) => changes(action, revision))
      : changes(action) && SAME_AS_ANOTHER[situation] !== action;
  const buttons = BUTTONS[situation];
  const others = (Object.keys(TITLES) as UpdateAction[]).filter((name) => !buttons.includes(name));
  const build = (names: readonly UpdateAction[]): readonly Action[] =>
    names.filter(applies).map((name) => actionOf(name, job, request, chosen));
  return { shown: build(buttons), more: build(others) };
}

/**
 * The action that is left out in a situation, because a button with a better name does the same.
 */
const SAME_AS_ANOTHER: { readonly [situation in Situation]?: UpdateAction } = {
  failed: 'restart',
  rolledBackByHand: 'retry',
};

/** Says what an edit of a job does to its update, where that is not the usual rollout. */
export function editNotes(before: ServiceJobObject, after: ServiceJobObject): readonly string[] {
  const { revision } = after.spec.update ?? {};
  const isKept = revision !== undefined && revision === before.spec.update?.revision;
  if (!hasNewTemplate(before, after))
    return isKept
      ? [
          `the job keeps revision ${revision} until its template changes, or until ${nameOf('follow')}`,
        ]
      : [];
  if (staysPinned(before, after))
    return [`spec.update.revision asks for revision ${revision}, so the new template does not run`];
  const left = revisionLeft(before, after);
  return [
    ...(left
      ? [
          `the rollback to revision ${left} ends: what was rolled back returns too, unless you changed it`,
        ]
      : []),
    ...delaysOfChange(after, nameOf),
  ];
}
