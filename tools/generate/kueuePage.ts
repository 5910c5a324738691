import { KUEUE_RULES, type KueueRule, type Place } from '../../common/schema/kueue/kueueRules.ts';
import { code, generatedMark, pageOf } from './markdown.ts';

const INTRODUCTION = `This page covers the labels, annotations and defaults of Kueue 0.19. It applies in namespaces with the annotation \`mezzo.dev/queues\`, which
[the move from Kueue](../guide/from-kueue.md) sets. Elsewhere Mezzo leaves these keys to Kueue and reports none, but still reads Pod groups and the topology of gangs.

What Mezzo does not honour, it reports. A report does not hold the Pods back.

| where | what |
|---|---|
| the object, when its Pods are created | a warning event \`KueueSettingIgnored\`, with the reason and the remedy |
| its PodSet, while Pods wait | the condition \`SettingsHonoured: False\` |
| \`mezzo doctor\` | the check \`KueueSettingIgnored\`, also for suspended and running objects |

Mezzo watches the owners of waiting Pods. A new label applies to the Pods that have not started. While a member of a gang runs, its other members keep the gang's role, priority and size.
A Job whose first Pods started outside a gang goes on Pod by Pod. A new or lower limit on run time does not stop the Pods that were admitted before it.`;

const PLACES: Readonly<Record<Place, string>> = {
  label: 'label',
  annotation: 'annotation of the object',
  template: 'Pod template',
};

const RULES: readonly (readonly [string, KueueRule])[] = Object.entries(KUEUE_RULES);

const nameOf = (name: string): string => (name.includes(' ') ? name : code(name));

function rowOf([name, rule]: (typeof RULES)[number]): string {
  if (rule.kind === 'default') return `| ${name} | ${rule.inKueue} | ${rule.does} |`;
  return rule.kind === 'honoured'
    ? `| ${nameOf(name)} | ${PLACES[rule.place]} | Honoured. ${rule.does} |`
    : `| ${nameOf(name)} | anywhere | Reported: ${rule.why}. |`;
}

/** Generates the reference of Kueue's labels from the table that the operator and the doctor apply. */
export const kueuePage = (): string =>
  pageOf([
    "# Kueue's labels and defaults",
    '',
    generatedMark('`common/schema/kueue/kueueRules.ts`'),
    '',
    INTRODUCTION,
    '',
    '## Labels and annotations',
    '',
    'A key in the wrong place is reported too.',
    '',
    '| `kueue.x-k8s.io/` | place | with Mezzo |',
    '|---|---|---|',
    ...RULES.filter(([, { kind }]) => kind !== 'default').map(rowOf),
    '',
    '## Defaults',
    '',
    '| default | in Kueue | with Mezzo |',
    '|---|---|---|',
    ...RULES.filter(([, { kind }]) => kind === 'default').map(rowOf),
  ]);
