// Lets some jobs run through frameworks that answer within 10 seconds. A framework without REQUEST
// may waste one preemption for each back-off and wait for two back-offs; if it also lacks
// `spec.taskSize`, it evicts only for its guarantee, once it has launched a task.

import type { FrameworkHabits } from '../../frameworkJobs.ts';
import type { JobPlan } from '../../model/changes.ts';
import type { Action } from '../story.ts';
import type { Author } from './author.ts';

const drawHabits = (author: Author, tier: string | undefined): FrameworkHabits => ({
  answerMs: author.pick([10, 10, 300, 1000, 3000, 10_000]),
  ...(author.chance(0.15) && { sendsNoRequest: true }),
  ...(tier === 'production' && author.chance(0.35) && { omitsTier: true }),
});

/** A framework has no gangs, dependencies or updates. It can be scaled and deleted. */
const needsJob = ({ name, spec = {} }: JobPlan, actions: readonly Action[]): boolean =>
  'gang' in spec ||
  !/^(fill|small|large|shop|legacy|urgent|rival|late|modern|hopeless|borrower|job)\d/.test(name) ||
  actions
    .filter((action) => 'name' in action && action.name === name)
    .some((action) => !/"kind":"(job|delete)"|"spec":{"instances":/.test(JSON.stringify(action)));

const ONLY_OF_JOBS =
  /^(priority|isGuest|surges|staysWhole|owner|annotations|minAvailable|onePer|spec|hostPort|near|avoids)$/;

/** Lets some jobs of a finished story run through frameworks. They lose the fields that only jobs have. */
export const drawFrameworks = (author: Author, actions: readonly Action[]): readonly Action[] =>
  actions.map((action) => {
    if (action.kind === 'framework')
      return { ...action, framework: drawHabits(author, action.tier) };
    if (action.kind !== 'job' || needsJob(action, actions) || !author.has('throughFrameworks', 0.5))
      return action;
    const fields = Object.entries(action).filter(([field]) => !ONLY_OF_JOBS.test(field));
    return { ...Object.fromEntries(fields), framework: drawHabits(author, action.tier) } as Action;
  });

/** Lets some frameworks state `spec.taskSize` in place of their REQUEST. That size is never revocable. */
export const drawStatedSizes = (author: Author, actions: readonly Action[]): readonly Action[] =>
  actions.map((action) => {
    if (action.kind !== 'framework' && action.kind !== 'job') return action;
    const { framework, tier } = action;
    if (!framework || framework.sendsNoRequest || tier === 'revocable' || !author.chance(0.2))
      return action;
    return { ...action, framework: { ...framework, sendsNoRequest: true, statesSize: true } };
  });
