import { expect, test } from '@jest/globals';
import { Cluster } from './cluster.ts';

/** Fails with the arguments instead of starting kubectl. */
class WithoutKubectl extends Cluster {
  override argsOf(...args: readonly string[]): never {
    throw new Error(args.join(' '));
  }
}

test('patches and creations name the command as their author', async () => {
  const cluster = new WithoutKubectl({});
  await expect(cluster.patch('sj', 'web', {})).rejects.toThrow('--field-manager=kubectl-mezzo');
  await expect(cluster.create({})).rejects.toThrow('--field-manager=kubectl-mezzo');
});
