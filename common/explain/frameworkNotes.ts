import type { FrameworkNote, TaskNeeds } from '../model/causes/frameworkNote.ts';
import type { Resources } from '../model/resources.ts';
import { isoTime } from '../model/timestamps.ts';
import { formatResources } from '../schema/quantity.ts';
import { amountsText, countOf } from './phrases.ts';
import { describeWait } from './waits/describeWait.ts';
import { sentenceOf, type Wording } from './wording.ts';

export const NOTE_WORDING: Wording<FrameworkNote> = {
  TasksLeftOut: ({ count }) =>
    `this answer leaves out ${countOf(count, 'waiting task')} with other needs`,
  NothingRequested: () => 'its REQUEST lists no waiting task',
  AssumedTaskWaits: ({ causes }) => `if it has such a task: ${describeWait(causes, 'framework')}`,
  BackingOff: ({ untilMs, isShortened }) =>
    `no capacity is freed for it until ${isoTime(untilMs)}, because it left capacity unused: ${isShortened ? 'its REVIVE has shortened' : 'REVIVE shortens'} this back-off`,
  OffersUnanswered: ({ count, answerMs }) =>
    `other work may rescind ${countOf(count, 'offer')} that it has not answered within ${answerMs / 1000} s: accept or decline sooner`,
  OffersLeftUnused: ({ answerMs }) =>
    `it recently declined offered capacity or did not use it within ${answerMs / 1000} s, so other work may rescind offers up to that size: call REVIVE when there is new work`,
  TaskSizeUnset: ({ advice }) => advice,
  GuessLeftUnusedTwice: () =>
    'it left capacity of that size unused twice, so no more is freed until it launches a task or calls REVIVE',
  TaskSizeAssumed: ({ needs }) =>
    `it asks for offers, so Mezzo assumes that it can use a task of ${describeNeeds(needs)} (spec.taskSize)`,
  TaskSizeLeftUnusedTwice: () =>
    'it left capacity of its spec.taskSize unused twice, so no more is freed until it launches a task, calls REVIVE or gets another spec.taskSize',
  TaskSizeLeftUnused: () =>
    'it recently left an offer unused in which spec.taskSize fits, so Mezzo assumes no such task until that is five minutes or refuse_seconds ago',
  TaskSizeAssumedSoon: () =>
    'Mezzo assumes its next task of spec.taskSize a few seconds after its last launch',
  TaskSizeMayBeTooSmall: () => 'if its tasks are larger than spec.taskSize, raise that field',
  TaskSizeTooSmall: ({ lastTask }) =>
    `its last task needed ${amountsText(lastTask)}, which is more than spec.taskSize: raise that field`,
  NoGpuCapability: () =>
    'spec.taskSize has gpus, but it is offered none: subscribe with the capability GPU_RESOURCES',
};

export const describeFrameworkNote = (note: FrameworkNote): string =>
  sentenceOf(NOTE_WORDING, note, undefined);

const listAmounts = (amounts: Resources, prefix = ''): readonly string[] =>
  Object.entries(formatResources(amounts)).map(([name, size]) => `${size} ${prefix}${name}`);

export function describeNeeds({ resources, revocable, template, agent }: TaskNeeds): string {
  const amounts = [...listAmounts(revocable, 'revocable '), ...listAmounts(resources)].join(', ');
  return [amounts, template && `with template ${template}`, agent && `on ${agent}`]
    .filter(Boolean)
    .join(' ');
}
