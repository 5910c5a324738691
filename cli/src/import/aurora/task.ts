import { type Fields, isObject, textOf } from '../fields.ts';
import type { Findings } from '../types.ts';

/** Names of the processes of a task. */
export const processNames = (task: Fields): readonly string[] =>
  task.objects('processes').map((process) => process.text('name') ?? '');

/** One shell command that runs the processes of a task in sequence. */
export function commandOf(task: Fields, findings: Findings): string {
  const simple = task.text('command');
  if (simple !== undefined) return simple;
  const processes = task.objects('processes');
  if (processes.length === 0) findings.problem('its task has no processes');
  const kept = processes.filter((process) => !process.isTrue('final'));
  if (kept.length < processes.length)
    findings.note('final processes are left out: use podTemplate with a preStop hook');
  for (const process of processes) if (!kept.includes(process)) process.skip();
  const isBeside = kept.some((process) => process.isTrue('daemon') || process.isTrue('ephemeral'));
  const ordered = inOneOrder(task, kept);
  if (isBeside || ordered === undefined)
    findings.problem(
      'some of its processes run in parallel: write them as containers of a spec.podTemplate',
    );
  const lines = (ordered ?? kept).map((process) => process.text('cmdline') ?? '');
  if (lines.length < 2) return dedented(lines[0] ?? '');
  findings.note('if one process fails, all processes of the task restart');
  return lines.map((line) => `(\n${dedented(line)}\n)`).join(' && ');
}

/** Removes common indentation, unless the text may contain a here-document. */
function dedented(text: string): string {
  if (text.includes('<<')) return text;
  const lines = text.replace(/^\s*\n|\s+$/g, '').split('\n');
  const indents = lines.filter((line) => line.trim() !== '').map((line) => line.search(/\S/));
  return lines.map((line) => line.slice(Math.min(...indents))).join('\n');
}

/**
 * Returns the processes in execution order, which comes from a SequentialTask or an `order()`
 * constraint. Returns undefined if some processes run in parallel.
 */
function inOneOrder(task: Fields, processes: readonly Fields[]): readonly Fields[] | undefined {
  if (processes.length < 2 || task.text('type') === 'SequentialTask') return processes;
  const constraints = task.peek('constraints');
  const orders: readonly unknown[] = Array.isArray(constraints) ? constraints : [constraints];
  return orders
    .filter(isObject)
    .map(({ type: _type, order, ...unnamed }) => {
      const members: readonly unknown[] = Array.isArray(order) ? order : Object.values(unnamed);
      return members.flatMap(
        (member) => processes.find((process) => nameOf(member) === process.peek('name')) ?? [],
      );
    })
    .find((ordered) => new Set(ordered).size === processes.length);
}

const nameOf = (process: unknown): string | undefined =>
  textOf(isObject(process) ? process['name'] : process);

/**
 * Returns a task's resources. A SimpleTask specifies no resources, so it gets Aurora's defaults.
 */
export function amountsOf(
  task: Fields,
  findings: Findings,
): { cpus?: number | undefined; memMb?: number; diskMb?: number; gpus?: number | undefined } {
  if (!task.has('resources')) return { cpus: 1, memMb: 1024, diskMb: 1024 };
  const resources = task.at('resources');
  const memMb = resources.amount('ram', 'bytes') ?? 0;
  if (memMb > 0 && memMb < 4)
    findings.note(
      `${Math.ceil(memMb)}Mi of memory becomes a hard limit, which is too low to start a container: set resources.mem`,
    );
  return {
    cpus: resources.amount('cpu', 'cpus'),
    memMb,
    diskMb: resources.amount('disk', 'bytes') ?? 0,
    gpus: resources.number('gpu'),
  };
}
