import { expect, test } from '@jest/globals';
import { answerForUser } from './whatIfRoute.ts';

test('counts the victims that the user may not see, without naming them', () => {
  const victims = [
    { pod: 'shop/web-0', job: 'web' },
    { pod: 'payroll/pay-0', job: 'pay' },
  ];
  const preempts = {
    agent: 'node-1',
    afterSeconds: 0,
    offers: 0,
    victims,
    inAll: { instances: 1, victims: 2 },
  };
  const answer = { running: 0, wanted: 1, asked: 1, starts: [], preempts };
  expect(answerForUser(answer, (pod) => pod.startsWith('shop/')).preempts).toEqual({
    ...preempts,
    victims: [victims[0]],
    hiddenVictims: 1,
  });
});

test('moved tasks that the user may not see are only counted', () => {
  const tasks = ['shop/a', 'secret/b'].map((pod) => ({ pod, job: pod, from: 'n1', to: 'n2' }));
  const moves = { afterSeconds: 0, instances: 1, tasks, hiddenTasks: 2 };
  const answer = { running: 0, wanted: 1, asked: 1, starts: [], moves };
  expect(answerForUser(answer, (pod) => pod.startsWith('shop/')).moves).toEqual({
    ...moves,
    tasks: [tasks[0]],
    hiddenTasks: 3,
  });
});
