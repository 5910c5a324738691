import { add, amountOf } from '../../../../common/model/resources.ts';
import { parseResources } from '../../../../common/schema/quantity.ts';
import { LIMIT_RANGE_ADVICE } from '../../guest/limitRangeAdvice.ts';
import { type Case, type Check, check } from '../check.ts';

/** Keeps one case for each place. */
const once = (cases: readonly Case[]): readonly Case[] => [
  ...new Map(cases.map((each) => [each.where, each])).values(),
];

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)}Mi`;

export const BORROWER_CHECKS: readonly Check[] = [
  check({
    name: 'BorrowerAboveMemory',
    severity: 'warning',
    problem:
      'Revocable tasks use more memory than their `mem`. When they start on a node that has the actuator, they are killed as soon as they reach `mem`.',
    remedy: 'Raise `mem` above their peak use.',
    needs: ['pods', 'taskUse'],
    find({ pods, taskUse }) {
      const useOf = new Map(taskUse.map((task) => [`${task.namespace}/${task.name}`, task]));
      const unlimited = pods.filter(({ borrower }) => borrower === 'withoutMemoryLimit');
      return once(
        unlimited.flatMap(({ namespace, name, title }) => {
          const { allocated, revocable, used } = useOf.get(`${namespace}/${name}`) ?? {};
          const asked = amountOf(add(parseResources(allocated), parseResources(revocable)), 'mem');
          const measured = amountOf(parseResources(used), 'mem');
          const detail = `${name} uses ${mebibytes(measured)} of ${mebibytes(asked)}`;
          return asked > 0 && measured > asked ? { where: title, detail } : [];
        }),
      );
    },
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
  check({
    name: 'RevocableButNotBorrowing',
    severity: 'warning',
    problem:
      'Pods with the tier revocable run with a CPU request, so that CPU is charged to their role.',
    remedy:
      'Make their namespace managed, set `agent.actuator.enabled` in the chart, and create the Pods again. A Pod that sets its own node cannot use oversubscribed CPU.',
    needs: ['pods'],
    find: ({ pods }) =>
      once(
        pods
          .filter(({ borrower, node }) => borrower === 'requestsCpu' && node !== undefined)
          .map(({ title }) => ({ where: title })),
      ),
  }),
];
