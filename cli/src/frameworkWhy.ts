import { CLAUSE_SEPARATOR } from '../../common/explain/phrases.ts';
import { frameworkNameOf } from '../../common/model/frameworkName.ts';
import { jobWarnings } from '../../common/model/jobWarnings.ts';
import { describeRefusals } from '../../common/model/refusedTasks.ts';
import type { FrameworkWaits } from '../../common/schema/http/frameworkWaits.ts';
import type { Answer, Call, CommandEntry } from './command.ts';
import type { FrameworkObject } from './objects.ts';
import { OLD_OPERATOR, OPERATOR_OPTIONS, withOperator } from './operator/askOperator.ts';
import { withoutKind } from './reference.ts';
import { since as ageOf } from './table.ts';

/** See `FrameworkReasons` in the operator's source. */
interface RoleReasons extends Partial<FrameworkWaits> {
  readonly role: string;
  readonly why: string;
}

interface OfferReasons {
  readonly connected: boolean;
  readonly roles: readonly RoleReasons[];
}

/**
 * Ways to match a framework, most specific first. A restarted framework often has the same name as
 * a completed framework, and its scheduler may be connected to a copy of the applied Framework.
 */
const NAMES: readonly ((framework: FrameworkObject, name: string) => boolean)[] = [
  ({ metadata, status }, name) =>
    metadata.name === withoutKind('Framework', name) && status?.connected === true,
  ({ spec, status }, name) =>
    spec.frameworkName === withoutKind('Framework', name) && status?.connected === true,
  ({ metadata }, name) => metadata.name === withoutKind('Framework', name),
  ({ spec }, name) => spec.frameworkId === name,
  (framework, name) => isCalled(framework, name) && framework.status?.completed !== true,
  isCalled,
];

function isCalled(framework: FrameworkObject, name: string): boolean {
  const names = [framework.spec.frameworkName, frameworkNameOf(framework)];
  return names.includes(name) || names.includes(withoutKind('Framework', name));
}

/** Finds the framework that `name` refers to. Throws if there is no match or more than one. */
export function frameworkNamed(all: readonly FrameworkObject[], name: string): FrameworkObject {
  const found = NAMES.map((isNamed) => all.filter((candidate) => isNamed(candidate, name)));
  const [framework, ...others] = found.find(({ length }) => length > 0) ?? [];
  if (framework === undefined)
    throw new Error(
      `there is no framework ${name} in this namespace; mezzo framework list -A shows all`,
    );
  if (others.length === 0) return framework;
  const names = [framework, ...others].map(({ metadata }) => metadata.name);
  throw new Error(`several frameworks have the name ${name}; use one of ${names.join(', ')}`);
}

/**
 * Explains why a framework gets no offers, and why its tasks were refused. If it is disconnected, the reason is in its status;
 * otherwise the operator is asked.
 */
async function why({ cluster, args: [name = ''], options, now }: Call): Promise<Answer> {
  const all = await cluster.list<FrameworkObject>('frameworks.mezzo.dev');
  const { spec, status } = frameworkNamed(all, name);
  const { refusedTasks = [] } = status ?? {};
  const warnings = [
    ...jobWarnings(status?.conditions).map(({ message }) => `warning: ${message}`),
    ...refusedTasks.map(
      (each) => `last refusal ${ageOf(each.at, now)} ago: ${describeRefusals(each)}`,
    ),
  ];
  if (status?.connected !== true) {
    const ready = status?.conditions?.find(({ type }) => type === 'Ready');
    const text = ready?.message ?? 'No scheduler has subscribed as this framework yet.';
    return {
      text: [text, ...warnings].join('\n'),
      data: { connected: false, roles: [], refusedTasks },
    };
  }
  const query = new URLSearchParams({ framework: spec.frameworkId ?? '' });
  const data = await withOperator(
    { cluster, options },
    {
      work: (ask) => ask<OfferReasons>(`/api/why-no-offers?${query.toString()}`),
      absent: OLD_OPERATOR,
    },
  );
  const lines = data.connected
    ? data.roles.flatMap(linesOf)
    : ['Its scheduler has just disconnected.'];
  return { text: [...lines, ...warnings].join('\n'), data: { ...data, refusedTasks } };
}

/** The causes of waiting tasks come first, because a further offer may be of no use to them. */
function linesOf({ role, why: noOffers, waiting = [], notes = [] }: RoleReasons): string[] {
  const causes = waiting.flatMap(({ tasks, needs, since, summary }) => [
    `  ${tasks === 1 ? `1 task of ${needs} has` : `${tasks} tasks of ${needs} have`} waited since ${since}:`,
    ...summary.split(CLAUSE_SEPARATOR).map((cause) => `    ${cause}`),
  ]);
  const [head, rest] = waiting.length > 0 ? ['', [noOffers, ...notes]] : [` ${noOffers}`, notes];
  return [`role ${role}:${head}`, ...causes, ...rest.map((note) => `  ${note}`)];
}

export const WHY_COMMAND: CommandEntry = {
  usage: 'framework why <framework>',
  does: 'explains, per role, why a framework gets no more offers and why its tasks wait, and shows the latest refused tasks; accepts its object name, ID or framework name',
  options: OPERATOR_OPTIONS,
  run: why,
};
