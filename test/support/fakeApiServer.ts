import {
  MemoryApiServer,
  type MemoryApiServerOptions,
} from '../../sandbox/fakeApi/memoryApiServer.ts';
import { describeThrown } from './failures/judgeLogEntry.ts';
import { failRun } from './failures/runFailure.ts';

export { type Admission, type Commit, tolerant } from '../../sandbox/fakeApi/memoryApiServer.ts';

/** The in-memory API server of tests. A commit listener that throws fails the run. */
export class FakeApiServer extends MemoryApiServer {
  constructor(options: Omit<MemoryApiServerOptions, 'onListenerError'>) {
    super({
      ...options,
      onListenerError: (error) =>
        failRun(options.clock, 'harness', `a commit listener threw: ${describeThrown(error)}`),
    });
  }
}
