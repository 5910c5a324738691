import { z } from 'zod';
import {
  MAX_PROCESSES,
  PROCESS_DEFAULTS,
  PROCESS_NAME,
  RUNNER_DEFAULTS,
  SHUTDOWN_DEFAULTS,
} from '../../model/processes/plan.ts';
import { FORBIDDEN_ORDERS, PROCESS_MESSAGES } from '../../model/processes/processFaults.ts';
import { celString, patterned, text } from './fields.ts';
import { type CelRule, kube } from './kubeMeta.ts';

const flag = (description: string) =>
  z
    .boolean()
    .optional()
    .meta(kube({ description, default: false }));

const number = (max: number, usual: number, description: string) =>
  z
    .int()
    .min(0)
    .max(max)
    .optional()
    .meta(kube({ description, default: usual }));

const DAY_SECONDS = 86_400;
const MAX_FAILURES = 1_000_000;

/** A rule whose message begins with the name of a process. `name` is a CEL expression. */
const naming = (rule: string, name: string, message: string): CelRule => ({
  rule,
  message: `a process ${message}`,
  messageExpression: `${celString(`process %s ${message}`)}.format([${name}])`,
});

/** A rule of the list: no process `p` may meet the condition. */
const noProcess = (condition: string, message: string): CelRule =>
  naming(`!self.exists(p, ${condition})`, `self.filter(p, ${condition})[0].name`, message);

/** CEL has no recursion to find a cycle, and before Kubernetes 1.32 no loop with an index. */
const INDEXES = JSON.stringify(Array.from({ length: MAX_PROCESSES }, (_, index) => index));
const FOLLOWS_LATER =
  'i < self.size() && has(self[i].after) && ' +
  `${INDEXES}.exists(j, j >= i && j < self.size() && self[j].name in self[i].after)`;

const Process = z
  .object({
    name: patterned(
      {
        maxLength: 63,
        pattern: new RegExp(`^${PROCESS_NAME}$`),
        must: 'must be letters, digits and _ . -, not starting with . or -',
      },
      'Name of the process in logs and statuses.',
    ),
    command: z
      .array(text(32768, 'The program, or one argument, passed on unchanged.'))
      .min(1)
      .max(256)
      .optional()
      .meta(kube({ description: 'Program and arguments. No shell is needed.', list: 'atomic' })),
    shell: text(32768, 'Command line for /bin/sh of the image, instead of command.').optional(),
    after: z
      .array(text(63, 'Name of a process.'))
      .max(MAX_PROCESSES)
      .optional()
      .meta(
        kube({
          description: 'Processes that must succeed first. They must be listed before this one.',
          list: 'atomic',
        }),
      ),
    daemon: flag('If true, the process runs again after it has succeeded.'),
    ephemeral: flag('If true, the task neither waits for the process nor fails with it.'),
    final: flag('If true, the process runs when the task ends or is stopped, after all others.'),
    maxFailures: number(
      MAX_FAILURES,
      PROCESS_DEFAULTS.maxFailures,
      'The process counts as failed after this many failed runs; 0 for no limit. A success does not reset the count.',
    ),
    minDurationSeconds: number(
      7 * DAY_SECONDS,
      PROCESS_DEFAULTS.minDurationSeconds,
      'Pause from the end of a run to the start of the next.',
    ),
  })
  .meta(
    kube({
      description: 'One process of the task.',
      rules: [
        naming(
          'has(self.command) != has(self.shell)',
          'self.name',
          'must have either command or shell',
        ),
        naming('!(self.final && self.daemon)', 'self.name', PROCESS_MESSAGES.finalDaemon),
      ],
    }),
  );

export const Processes = z
  .array(Process)
  .min(1)
  .max(MAX_PROCESSES)
  .optional()
  .meta(
    kube({
      description:
        'Processes that share the container, instead of command and args. Their runner adds 64Mi to mem and 160Mi to disk, if resources sets these amounts.',
      list: 'atomic',
      rules: [
        noProcess('!self.exists_one(q, q.name == p.name)', PROCESS_MESSAGES.repeated),
        noProcess(
          'has(p.after) && !p.after.all(a, self.exists(q, q.name == a))',
          PROCESS_MESSAGES.unknown,
        ),
        naming(
          `!${INDEXES}.exists(i, ${FOLLOWS_LATER})`,
          `self[${INDEXES}.filter(i, ${FOLLOWS_LATER})[0]].name`,
          PROCESS_MESSAGES.unordered,
        ),
        ...FORBIDDEN_ORDERS.map(({ cel, message }) =>
          noProcess(`has(p.after) && self.exists(q, ${cel} && q.name in p.after)`, message),
        ),
        { rule: 'self.exists(p, !p.final && !p.ephemeral)', message: PROCESS_MESSAGES.noOrdinary },
      ],
    }),
  );

export const FormerProcesses = z
  .array(
    z
      .object({
        name: text(63, 'Name of the process.'),
        worked: z.boolean().describe('If true, the update fails unless the process works again.'),
      })
      .describe('One process of the old tasks.'),
  )
  .max(MAX_PROCESSES)
  .optional()
  .meta(
    kube({
      description:
        'The processes of the old tasks when the present update began. Set only for a template with processes and no health check.',
      list: 'atomic',
    }),
  );

const httpPath = (usual: string, description: string) =>
  patterned(
    { maxLength: 1024, pattern: /^\/[!-~]*$/, must: 'must start with / and be URL-encoded' },
    description,
  )
    .optional()
    .meta(kube({ default: usual }));

const Shutdown = z
  .object({
    port: z.string().min(1).max(15).describe('Name of one of the ports of the template.'),
    quitPath: httpPath(SHUTDOWN_DEFAULTS.quitPath, 'Path of the first POST.'),
    quitSeconds: number(3600, SHUTDOWN_DEFAULTS.quitSeconds, 'Time to exit after the first POST.'),
    abortPath: httpPath(SHUTDOWN_DEFAULTS.abortPath, 'Path of the second POST.'),
    abortSeconds: number(
      3600,
      SHUTDOWN_DEFAULTS.abortSeconds,
      'Time to exit after the second POST.',
    ),
  })
  .describe('HTTP calls that ask the program to exit before it gets SIGTERM. None if omitted.');

export const Runner = z
  .object({
    maxFailures: number(
      MAX_FAILURES,
      RUNNER_DEFAULTS.maxFailures,
      'The task fails when this many processes have failed; 0 for no limit.',
    ),
    maxConcurrency: number(
      1000,
      RUNNER_DEFAULTS.maxConcurrency,
      'Maximum number of processes that run at the same time, not counting ephemeral ones; 0 for no limit.',
    ),
    finalizationSeconds: number(
      DAY_SECONDS,
      RUNNER_DEFAULTS.finalizationSeconds,
      'Time for all final processes together. It starts when the other processes have ended.',
    ),
    workingDir: patterned(
      { maxLength: 1024, pattern: /^\//, must: 'must be an absolute path' },
      'Directory in which the processes start. The default is the sandbox, a directory that they share.',
    ).optional(),
    shutdown: Shutdown.optional(),
  })
  .optional()
  .describe('Settings for all processes of the task.');

/** CEL rules of a template that relate its processes to its other fields. */
export const processRules: readonly CelRule[] = [
  {
    rule: '!has(self.processes) || !(has(self.command) || has(self.args))',
    message: 'cannot be combined with command or args; make the command one of the processes',
    fieldPath: '.processes',
  },
  {
    rule: '!has(self.runner) || has(self.processes)',
    message: 'applies only to processes; add them, or remove runner',
    fieldPath: '.runner',
  },
  {
    rule:
      '!has(self.runner) || !has(self.runner.shutdown) || ' +
      '(has(self.ports) && self.ports.exists(p, p.name == self.runner.shutdown.port))',
    message: 'must be the name of one of the ports of the template',
    fieldPath: '.runner.shutdown.port',
  },
  {
    rule:
      '!has(self.runner) || !has(self.processes) || self.runner.maxConcurrency == 0 || ' +
      'self.processes.filter(p, !p.final).size() <= self.runner.maxConcurrency || ' +
      'self.processes.filter(p, p.daemon).size() < self.runner.maxConcurrency',
    message: PROCESS_MESSAGES.starving,
  },
];
