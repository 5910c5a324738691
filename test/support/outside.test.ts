import { expect, test } from '@jest/globals';
import { clusterIn, environmentOutside } from './outside.ts';

test('environmentOutside removes all variables and paths that refer to the checkout', () => {
  const inside = {
    HOME: '/home/ann',
    INIT_CWD: '/src/mezzo',
    NODE_COMPILE_CACHE: '/src/mezzo/node_modules/.cache',
    PATH: '/src/mezzo/node_modules/.bin:/usr/bin',
    npm_config_ignore_scripts: 'true',
    npm_config_registry: 'https://npm.example.com',
    npm_config_https_proxy: 'http://proxy.example.com',
    npm_package_name: 'mezzo',
  };
  expect(environmentOutside(inside, { checkout: '/src/mezzo', node: '/node-22/node' })).toEqual({
    HOME: '/home/ann',
    PATH: '/node-22:/usr/bin',
    npm_config_registry: 'https://npm.example.com',
    npm_config_https_proxy: 'http://proxy.example.com',
  });
});

const REPORT = `Mezzo "x", since 2026-01-01T00:00:00.000Z
  kubeconfig      export KUBECONFIG=/home/ann/x/kubeconfig
  API server      https://127.0.0.1:6443
  scheduler API   http://127.0.0.1:5050/api/v1/scheduler

JOB               ROLE     STATUS  TASK             STATE    NODE          ADDRESS
ServiceJob/hello  eng/web  Ready   hello-1a2b3c-0-0 RUNNING  mezzo-fake-1  10.180.0.1
`;

test('clusterIn reads the URL and kubeconfig from the report, and throws if no jobs are running', () => {
  const url = 'http://127.0.0.1:5050';
  expect(clusterIn(REPORT)).toEqual({ url, kubeconfig: '/home/ann/x/kubeconfig' });
  expect(() => clusterIn(REPORT.replace('RUNNING', 'STARTING'))).toThrow('no jobs run');
});
