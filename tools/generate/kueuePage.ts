import { KUEUE_RULES, type KueueRule, type Place } from '../../common/schema/kueue/kueueRules.ts';
import { code, generatedMark, pageOf } from './markdown.ts';

const INTRODUCTION = `This page covers the labels, annotations and defaults of Kueue 0.19. It applies in namespaces with the annotation \`mezzo.dev/queues\`, which
[the move from Kueue](../guide/from-kueue.md) sets. In other namespaces, Mezzo leaves these keys to Kueue and reports none of them.
It still reads Pod groups and the topology requests of gangs in any managed namespace.

If Mezzo does not honour a setting, it reports that setting. The report does not delay the Pods. You find it in three places:

| where | what |
|---|---|
| the object, when its Pods are created | a warning event \`KueueSettingIgnored\`, with the reason and the remedy |
| its PodSet, while Pods wait | the condition \`SettingsHonoured: False\` |
| \`mezzo doctor\` | the check \`KueueSettingIgnored\`, also for suspended and running objects |

Mezzo also does two things in Kueue's place that change your Jobs and [training jobs](../guide/training.md). It resumes a job that you create with a queue label and
\`suspend: true\`. When a job has used up its \`max-exec-time-seconds\`, Mezzo fails it if it is a Job, and suspends it if it is a training job.

## If you change a label

If you change a label on the owner of pending Pods, such as their Job, the change applies to the Pods that have not started. Mezzo does not watch TrainJobs and
RayJobs, so a change to one of them arrives [after a short delay](../guide/training.md). There are three exceptions:

- While one member of a gang runs, the other members keep the gang's role, priority and size.
- If the first Pods of a Job did not start as a gang, its other Pods also start one by one.
- If you add or lower a limit on run time, Mezzo does not stop the Pods that it admitted before the change.`;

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
    'The column "place" says where Mezzo reads the key. If the key is in another place, Mezzo reports it.',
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
