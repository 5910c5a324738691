import { expect, test } from '@jest/globals';
import { GRADE, withGraded } from '../../../common/model/grade.ts';
import { tasksOf } from '../../../test/support/shareBooks.ts';
import { type Bound, type CountedClass, fill } from './taskClasses.ts';

const sized = (count: number, cpus: number, more = {}) =>
  tasksOf('a', count, { resources: { cpus: cpus * 1000 }, ...more });
const graded = (tasks: CountedClass, grade: keyof typeof GRADE, count: number) => ({
  ...tasks,
  graded: withGraded(undefined, GRADE[grade], count),
});
const PARTS = [
  { name: 'x', minCount: 2, resources: { cpus: 2000 } },
  { name: 'y', minCount: 2, resources: { cpus: 1000 } },
];
const GANG = PARTS.map(({ name: part, resources }) =>
  tasksOf('a', 3, { resources, gang: { minCount: 4, parts: PARTS, part } }),
);
const cpus = (count: number) => ({ cpus: count * 1000 });
const WITH_GPU = tasksOf('a', 1, { resources: { cpus: 1000, gpus: 1000 } });

function partsOf(...sizes: [minCount: number, resources: Bound][]): CountedClass[] {
  const parts = sizes.map(([minCount, resources], at) => ({ name: `p${at}`, minCount, resources }));
  return parts.map(({ name: part, resources }) =>
    tasksOf('a', 3, { resources, gang: { minCount: 3, parts, part } }),
  );
}

// biome-ignore format: a table
test.each<{ rule: string; bound: Bound; classes: CountedClass[]; inner?: number[]; isShare?: boolean; covered: number[] }>([
  { rule: 'larger tasks come first', bound: cpus(5), classes: [sized(9, 1), sized(9, 2)], covered: [1, 2] },
  { rule: 'a higher priority comes before size', bound: cpus(5), classes: [sized(4, 1, { priority: 1 }), sized(9, 2)], covered: [4, 0] },
  { rule: 'essential tasks come before size', bound: cpus(5), classes: [graded(sized(9, 1), 'essential', 2), sized(9, 2)], covered: [3, 1] },
  { rule: 'devices come before size', bound: { ...cpus(2), gpus: 1000 }, classes: [sized(1, 2), WITH_GPU], covered: [0, 1] },
  { rule: 'more memory breaks a tie', bound: cpus(1), classes: [1, 2].map((mem) => tasksOf('a', 1, { resources: { cpus: 1000, mem } })), covered: [0, 1] },
  { rule: 'a device must be named', bound: cpus(5), classes: [WITH_GPU], covered: [0] },
  { rule: 'a task must use something of it', bound: { mem: 9 }, classes: [sized(1, 1)], covered: [0] },
  { rule: 'production is covered beyond it', bound: cpus(5), classes: [sized(6, 1, { tier: 'production' }), sized(1, 1)], covered: [6, 0] },
  { rule: 'an inner bound comes first', bound: cpus(5), classes: [sized(9, 1), sized(9, 2)], inner: [2, 0], covered: [3, 1] },
  { rule: 'a gang is covered as a whole', bound: cpus(3), classes: [sized(4, 1, { gang: { minCount: 4 } }), sized(9, 0.5)], covered: [0, 6] },
  { rule: 'a gang keeps the capacity of a lost member', bound: cpus(5), classes: [sized(3, 1, { gang: { minCount: 4 } }), sized(9, 0.5)], covered: [4, 2] },
  { rule: 'the parts of a gang are covered together', bound: cpus(7), classes: GANG, covered: [2, 3] },
  { rule: 'or not at all', bound: cpus(5), classes: GANG, covered: [0, 0] },
  { rule: 'an exempt task uses up a share', bound: cpus(5), classes: [graded(sized(1, 6), 'exempt', 1), sized(9, 1)], isShare: true, covered: [0, 0] },
  { rule: 'it uses up no guarantee', bound: cpus(5), classes: [graded(sized(1, 6), 'exempt', 1), sized(9, 1)], covered: [0, 5] },
  { rule: 'a gang counts with the size of its minimum', bound: cpus(4), classes: [sized(1, 2), sized(3, 1, { gang: { minCount: 3 } })], covered: [0, 3] },
  { rule: 'a part without a minimum is covered on its own', bound: cpus(1), classes: partsOf([2, cpus(2)], [0, cpus(1)]), covered: [0, 1] },
  { rule: 'so is the launcher of workers with devices', bound: cpus(1), classes: partsOf([2, WITH_GPU.resources], [1, cpus(1)]), covered: [0, 1] },
  { rule: 'exempt production counts once', bound: cpus(5), classes: [graded(sized(2, 1, { tier: 'production' }), 'exempt', 1), sized(9, 1)], isShare: true, covered: [2, 3] },
])('in filling a bound, $rule', ({ bound, classes, inner, isShare = false, covered }) => {
  const filling = fill(bound, classes, inner && new Map(classes.map(({ key }, at) => [key, inner[at] ?? 0])), { isShare });
  expect(classes.map(({ key }) => filling.get(key))).toEqual(covered);
});
