import { afterAll, beforeAll } from '@jest/globals';
import { executorsSuite } from './frameworks/executors.ts';
import { fetchingJobsSuite } from './frameworks/fetchingJobs.ts';
import { HostMezzo } from './frameworks/hostMezzo.ts';
import { npmClientSuite } from './frameworks/mesosFramework.ts';
import { mesosGoSuite } from './frameworks/mesosGo.ts';
import { tasksSuite } from './frameworks/tasks.ts';
import { volumesSuite } from './frameworks/volumes.ts';
import { realNodesSuite } from './realNodes.ts';

// One cluster for all suites that use the Mesos API. To run a single suite: jest --selectProjects
// e2e frameworks -t 'custom executors'

const MINUTE = 60_000;

realNodesSuite('frameworks on a real kubelet', () => {
  const mezzo = new HostMezzo();
  beforeAll(() => mezzo.start(), 8 * MINUTE);
  afterAll(() => mezzo.stop(), 2 * MINUTE);

  npmClientSuite(mezzo);
  tasksSuite(mezzo);
  executorsSuite(mezzo);
  mesosGoSuite(mezzo);
  volumesSuite(mezzo);
  fetchingJobsSuite(mezzo);
});
