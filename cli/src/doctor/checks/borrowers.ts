import { groupBy } from '../../../../common/model/groupBy.ts';
import { add, amountOf } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { LIMIT_RANGE_ADVICE } from '../../guest/limitRangeAdvice.ts';
import { type Case, type Check, check } from '../check.ts';
import type { Facts } from '../facts.ts';
import { unheededCheck } from './unheeded.ts';

/** Keeps one case for each place. */
const once = (cases: readonly Case[]): readonly Case[] => [
  ...new Map(cases.map((each) => [each.where, each])).values(),
];

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)}Mi`;

/** Names the task of each job or framework that is furthest above its `mem`, the worst first. */
function aboveMemory({ pods, taskUse }: Pick<Facts, 'pods' | 'taskUse'>): readonly Case[] {
  const useOf = new Map(taskUse.map((task) => [`${task.namespace}/${task.name}`, task]));
  const tasks = pods.flatMap(({ borrower, namespace, name, title }) => {
    const use = borrower === 'withoutMemoryLimit' ? useOf.get(`${namespace}/${name}`) : undefined;
    const mem = amountOf(
      add(parseResources(use?.allocated), parseResources(use?.revocable)),
      'mem',
    );
    const used = use?.used && amountOf(parseResources(use.used), 'mem');
    return mem > 0 ? { title, name, mem, used } : [];
  });
  const above = tasks
    .flatMap(({ used = 0, ...task }) => (used > task.mem ? { ...task, used } : []))
    .sort((left, right) => right.used / right.mem - left.used / left.mem);
  const found = Array.from(
    groupBy(above, ({ title }) => title),
    ([where, own]) => {
      const [{ name, used, mem }] = own;
      const others = own.length > 1 ? ` (${own.length} tasks are above it)` : '';
      return {
        where,
        detail: `${name} uses ${mebibytes(used)}, but its mem is ${mebibytes(mem)}${others}`,
      };
    },
  );
  // Silence about a job without any measurement would read as a promise that it fits.
  const unmeasured = [...groupBy(tasks, ({ title }) => title)]
    .filter(([, own]) => own.every(({ used }) => used === undefined))
    .map(([where]) => ({
      where,
      detail: 'its use is not measured; run doctor again when the node agents report',
    }));
  return [...found, ...unmeasured];
}

export const BORROWER_CHECKS: readonly Check[] = [
  check({
    name: 'BorrowerAboveMemory',
    severity: 'warning',
    problem:
      'Revocable tasks use more memory than their `mem`. Their present Pods have no memory limit, and go on running. Their next Pods have `mem` as their limit, and are killed when they reach it.',
    remedy:
      'Raise `mem` above the peak use: `spec.template.resources.mem` of a job, or the `mem` that a framework asks for in its tasks. `mezzo top` shows the present use.',
    needs: ['pods', 'taskUse'],
    find: aboveMemory,
  }),
  check({
    name: 'BorrowerScalesOnUtilization',
    severity: 'warning',
    problem:
      'A HorizontalPodAutoscaler divides the CPU use of revocable Pods by their CPU request, which is 0. So it cannot scale them on CPU.',
    remedy: 'Give its CPU target the type `AverageValue` instead of `Utilization`.',
    needs: ['pods', 'cpuScalers'],
    find({ pods, cpuScalers }) {
      const borrowing = pods.filter(({ borrower }) => borrower && borrower !== 'requestsCpu');
      const titles = new Set(borrowing.map(({ title }) => title));
      return cpuScalers
        .filter(({ title }) => titles.has(title))
        .map(({ title, name }) => ({ where: title, detail: `HorizontalPodAutoscaler ${name}` }));
    },
  }),
  check({
    name: 'LimitRangeRefusesBorrowers',
    severity: 'warning',
    problem: 'A LimitRange refuses Pods because they request no CPU.',
    remedy: LIMIT_RANGE_ADVICE,
    needs: ['refusedBorrowers'],
    find: ({ refusedBorrowers }) =>
      once(refusedBorrowers.map(({ title, message }) => ({ where: title, detail: message }))),
  }),
  unheededCheck('borrowing', {
    name: 'RevocableButNotBorrowing',
    problem: 'Workloads ask for the tier revocable, but do not run on idle CPU.',
  }),
];
