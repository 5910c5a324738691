import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';
import { scaledTimeout } from '../../local-cluster/support/scaledTimeout.ts';

/**
 * Jest's environment for Node.js, with an ordinary global object. Jest's own passes each read of a
 * global, such as `Map` or `Math`, through a proxy that V8 cannot optimize, and has no setting for it.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads an environment so
export default class Environment extends TestEnvironment {
  #scaled = new WeakSet();

  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    super(config, context);
    vm.createContext = createContext;
  }

  /** Scales the timeout of each test and hook like those of the waits inside it. */
  handleTestEvent({ name, test, hook }, { testTimeout }) {
    const starting = { test_start: test, hook_start: hook }[name];
    if (starting === undefined || this.#scaled.has(starting)) return;
    this.#scaled.add(starting);
    starting.timeout = scaledTimeout(starting.timeout ?? testTimeout);
  }
}
