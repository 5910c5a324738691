import { AGENT_REASONS } from '../../../common/model/reasons/agents.ts';
import { JOB_REASONS } from '../../../common/model/reasons/jobs.ts';
import { PLATFORM_REASONS } from '../../../common/model/reasons/platform.ts';
import { SCHEDULING_REASONS } from '../../../common/model/reasons/scheduling.ts';
import { TASK_REASONS } from '../../../common/model/reasons/tasks.ts';
import { code, codeBlock, generatedMark, pageOf } from '../markdown.ts';
import { OTHER_CODES, type ReasonSection } from './otherCodes.ts';

export const REASON_SECTIONS: readonly ReasonSection[] = [
  ...JOB_REASONS,
  ...TASK_REASONS,
  ...SCHEDULING_REASONS,
  ...AGENT_REASONS,
  ...PLATFORM_REASONS,
  ...OTHER_CODES,
];

const EXAMPLE = `
mezzo job why web           # why the job is in its state
kubectl describe sj web     # its conditions and events
mezzo task history web      # why its tasks ended`;

/** Turns a message of the operator into a sentence. A field's name keeps its case. */
const asSentence = (text: string): string =>
  text.replace(/^[a-z](?=[a-z]* )/, (first) => first.toUpperCase()).replace(/\.?$/, '.');

/** Generates the page that explains every reason. */
export const reasonsPage = (): string =>
  pageOf([
    '# Reasons',
    '',
    generatedMark('common/model/reasons or tools/generate/reasons'),
    '',
    'Search this page for a reason that Mezzo reports, such as `RanTooLong`. The message beside the reason has the details.',
    '',
    ...codeBlock('sh', EXAMPLE),
    'An *instance* is one replica of a Mezzo job, and a *task* is one run of an instance, which is one Pod. In the names of reasons, `Agent` means a node.',
    '',
    'The conditions `Reconciling` and `Stalled`, which [Helm and Flux](../guide/gitops.md) read, repeat the reason of `Ready` or `Succeeded`.',
    '',
    ...REASON_SECTIONS.flatMap(({ title, where, reasons }) => [
      `## ${title}`,
      '',
      where,
      '',
      ...Object.entries(reasons).map(([name, text]) => `- ${code(name)}: ${asSentence(text)}`),
      '',
    ]),
  ]);
