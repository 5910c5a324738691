import { type Answer, type Call, type CommandEntry, UsageError } from '../command.ts';
import { Inventory, type Listed } from '../inventory/inventory.ts';
import { describeUnread } from '../inventory/unread.ts';
import { printNote } from '../terminal.ts';
import { decidePlan } from './decidePlan.ts';
import { decideSurvey } from './decideSurvey.ts';
import type { ClusterFacts, PlanFacts } from './facts.ts';
import { describeLeftOut, formatPlan, planData } from './formatPlan.ts';
import { formatSurvey, surveyData } from './formatSurvey.ts';
import { gatherPlan, gatherSurvey } from './gatherFacts.ts';
import { teamLabelOf } from './teams.ts';

function requireRead({ unread }: Listed<unknown>, purpose: string): void {
  if (unread !== undefined && unread.reason !== 'NoSuchApi')
    throw new Error(`${purpose}, but ${describeUnread(unread)}`);
}

/** Throws if the facts cannot answer the user's question. */
function checkFacts({ pods: { unread }, namespaces, groupBy, only }: ClusterFacts): void {
  if (unread !== undefined && unread.readIn === undefined)
    throw new Error(
      `${describeUnread(unread)}${only === undefined ? ', or use -n to survey one namespace' : ''}`,
    );
  if (
    only !== undefined &&
    !namespaces.unread &&
    !namespaces.items.some(({ name }) => name === only)
  )
    throw new Error(`there is no namespace ${only}; \`kubectl get namespaces\` lists them`);
  if (groupBy === undefined) return;
  requireRead(namespaces, '--group-by needs the labels of namespaces');
  if (!namespaces.items.some((namespace) => teamLabelOf(namespace, groupBy) !== ''))
    throw new Error(
      `no namespace has the label ${groupBy}; \`kubectl get namespaces --show-labels\` lists their labels`,
    );
}

function answerPlan(facts: PlanFacts, { options }: Call): Answer {
  checkFacts(facts);
  for (const list of [facts.namespaces, facts.roles, facts.quotas])
    requireRead(list, 'the plan must know what is set up already');
  const plan = decidePlan(facts);
  for (const unread of plan.unread) printNote(describeUnread(unread));
  if (plan.teams.length === 0 && plan.pools.length === 0)
    throw new Error(
      ['there is no namespace to plan a role for', ...describeLeftOut(plan)].join('\n'),
    );
  // The text is YAML already, and has the comments.
  return {
    text: formatPlan(plan),
    data: options['output'] === 'json' ? planData(plan) : undefined,
  };
}

async function survey(call: Call): Promise<Answer> {
  const { groupBy, namespace: only } = call.options as {
    readonly groupBy?: string;
    readonly namespace?: string;
  };
  if (groupBy !== undefined && only !== undefined)
    throw new UsageError('--group-by looks at all namespaces; leave out -n');
  const inventory = new Inventory(call.cluster);
  if (call.options['plan'] === true)
    return answerPlan(await gatherPlan(inventory, { groupBy, only }), call);
  const facts = await gatherSurvey(inventory, { groupBy, only });
  checkFacts(facts);
  const result = decideSurvey(facts);
  return { text: formatSurvey(result, call), data: surveyData(result) };
}

export const SURVEY_COMMAND: CommandEntry = {
  usage: 'survey',
  does: 'shows what each namespace requests, uses and waits for; only reads, and needs no Mezzo in the cluster',
  options: [
    ['--plan', 'prints Roles, Quotas, Pools and namespace labels to review and apply'],
    ['--group-by <label>', 'treats the namespaces with the same value of this label as one team'],
  ],
  run: survey,
};
