import { expect, test } from '@jest/globals';
import { revisionLeft } from '../../../common/model/update/afterEdit.ts';
import type { Situation } from '../../../common/model/update/situation.ts';
import type { ServiceJobObject } from '../../../common/schema/mezzoKinds.ts';
import { jobIn } from '../../../test/support/updateSituations.ts';
import type { Values } from './plan.ts';
import { editNotes, updateActions } from './updateActions.ts';

const objectIn = (situation: Situation) => jobIn(situation) as unknown as ServiceJobObject;
const actionIn = (situation: Situation, name: string) =>
  updateActions(objectIn(situation), 0).shown.find((action) => action.name === name);
const planIn = (situation: Situation, name: string, values: Values = {}) =>
  actionIn(situation, name)?.decide(values);

test.each<[Situation, readonly string[]]>([
  ['idle', ['Roll back', 'Restart']],
  ['rolling', ['Pause update', 'Abort', 'Roll back']],
  ['awaitsApproval', ['Approve', 'Abort', 'Roll back']],
  ['aborted', ['Resume update', 'Roll back']],
  ['rolledBack', ['Try again', 'Roll back', 'Restart']],
  ['rolledBackByHand', ['Follow the template again', 'Roll back', 'Restart']],
  ['failed', ['Try again', 'Roll back']],
  ['deleting', []],
])('in the situation %s the buttons are %j', (situation, titles) => {
  expect(updateActions(objectIn(situation), 0).shown.map(({ title }) => title)).toEqual(titles);
});

test.each([
  ['next', '3/1'],
  ['all', '3/all'],
])('approving the steps "%s" writes %s', (steps, approved) => {
  expect(planIn('awaitsApproval', 'approve', { steps })).toMatchObject({
    write: { body: { spec: { update: { approved } } } },
  });
});

test('a restart after an automatic rollback names the revision that runs, and the other button', () => {
  expect(planIn('rolledBack', 'restart')).toMatchObject({
    summary: 'all instances restart with revision 2, 1 at a time',
    warnings: [expect.stringContaining('“Try again”')],
  });
});

test('a rollback of a job that has returned suggests no older revision', () => {
  expect(actionIn('rolledBack', 'rollback')?.fields?.[0]?.value).toBe('2');
});

test('a rollback also ends an abort', () => {
  expect(planIn('aborted', 'rollback', { revision: '2' })).toMatchObject({
    write: { body: { spec: { update: { revision: 2, abort: null } } } },
    noUndo: undefined,
  });
});

test.each<[Situation, string, readonly string[]]>([
  ['idle', 'web:4', []],
  ['rolledBackByHand', 'web:4', ['what was rolled back returns']],
  ['rolledBack', 'web:4', ['what was rolled back returns']],
  ['rolledBackByHand', 'web:3', ['keeps revision 2']],
  ['paused', 'web:4', ['until “Resume update”']],
  ['rolling', 'web:4', ['steps that need approval wait']],
  ['rolling', 'web:2', ['no approval is needed if']],
])('an edit in the situation %s to the image %s warns %j', (situation, image, notes) => {
  const before = objectIn(situation);
  const after = { ...before, spec: { ...before.spec, template: { image } } } as ServiceJobObject;
  expect(editNotes(before, after)).toEqual(notes.map((note) => expect.stringContaining(note)));
});

test.each([
  ['1', '1'],
  ['', '2'],
  ['99', '2'],
])('with the revision "%s" selected, a rollback suggests %s', (chosen, suggested) => {
  const { shown } = updateActions(objectIn('rolledBack'), 0, chosen);
  expect(shown.find(({ name }) => name === 'rollback')?.fields?.[0]?.value).toBe(suggested);
});

test('an edit leaves the revision of a rollback, unless an applied manifest names it', () => {
  const before = objectIn('rolledBackByHand');
  const editedAfter = (operation: string) => {
    const fieldsV1 = { 'f:spec': { 'f:role': {}, 'f:update': { 'f:revision': {} } } };
    const metadata = { ...before.metadata, managedFields: [{ operation, fieldsV1 }] };
    const spec = { ...before.spec, template: { image: 'web:4' } };
    return { ...before, metadata, spec } as unknown as ServiceJobObject;
  };
  expect(editNotes(before, editedAfter('Apply'))).toEqual([
    expect.stringContaining('the new template does not run'),
  ]);
  expect(revisionLeft(before, editedAfter('Apply'))).toBeUndefined();
  expect(revisionLeft(before, editedAfter('Update'))).toBe(2);
  expect(revisionLeft(before, before)).toBeUndefined();
});
