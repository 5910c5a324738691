import { z } from 'zod';
import { text } from './fields.ts';

export const JobCause = z
  .object({
    code: text(
      63,
      'TemplateRefused: the new template of a ServiceJob cannot start, and the former one runs. RepairWaits: the repair of an AdhocJob waits for an exit handler.',
    ),
    note: text(512, 'With RepairWaits: what the message ends with during the wait.').optional(),
  })
  .describe('What the message of the condition Ready or Succeeded says beyond its reason.');
