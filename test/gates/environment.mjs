import vm from 'node:vm';
import { TestEnvironment } from 'jest-environment-node';

/**
 * Jest's environment for Node.js, with an ordinary global object. Jest's own passes each read of a
 * global, such as `Map` or `Math`, through a proxy that V8 cannot optimize, and has no setting for it.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads an environment so
export default class Environment extends TestEnvironment {
  constructor(config, context) {
    const { createContext } = vm;
    vm.createContext = () => createContext(vm.constants.DONT_CONTEXTIFY);
    super(config, context);
    vm.createContext = createContext;
  }
}
