import { describe } from '@jest/globals';
import { describeScheduling, WHOLE_AGENT } from '../contract/scheduling.contract.ts';
import { HandScheduling } from './handScheduling.ts';

describe('the HandScheduling test double', () => {
  describeScheduling(({ kube, world }) => {
    const scheduling = new HandScheduling(kube, world);
    scheduling.auto = { resources: WHOLE_AGENT };
    return scheduling;
  });
});
