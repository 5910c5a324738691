import { expect, test } from '@jest/globals';
import { isNeverGated } from '../../../common/model/guest.ts';
import { NAMESPACES, PODS } from '../../../common/schema/kubeKinds.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import {
  EXEMPT,
  GATED,
  type PodParts,
  podOf,
  SYSTEM_PODS,
} from '../../integration/chart/gateCases.ts';
import { ExampleWorld } from '../exampleWorld.ts';
import { gatePolicy, isGated } from './guestFacts.ts';

// The chart is tested with the same cases on a real API server. The simulation has no watchNamespaces.

function created(parts: PodParts): Pod {
  const world = new ExampleWorld();
  world.api.admissions.add(gatePolicy(world.api));
  for (const name of ['team', 'kube-extra', 'mezzo-system', 'plain']) {
    const labels = { 'mezzo.dev/admit': String(name !== 'plain') };
    world.api.create(NAMESPACES, { metadata: { name, labels } });
  }
  const pod = podOf(parts);
  return world.api.create(PODS, { ...pod, metadata: { ...pod.metadata, name: 'pod' } }) as Pod;
}

test.each([...GATED, ...SYSTEM_PODS].map(([name, parts]) => [name, parts] as const))(
  'the simulation gates %s, and the operator holds it to its limits',
  (_name, parts) => {
    const pod = created(parts);
    expect([isGated(pod), isNeverGated(pod)]).toEqual([true, false]);
  },
);

test.each(EXEMPT.filter(([, { namespace }]) => namespace !== 'unwatched'))(
  'the simulation does not gate %s',
  (_name, parts) => {
    expect(isGated(created(parts))).toBe(false);
  },
);
