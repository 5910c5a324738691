// jest.config.mjs loads this file. It covers real clocks, and errors after a test's last step.
import { afterEach } from '@jest/globals';
import { throwAnyFailure } from './runFailure.ts';

afterEach(throwAnyFailure);
