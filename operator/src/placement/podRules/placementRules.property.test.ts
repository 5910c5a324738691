import { expect, test } from '@jest/globals';
import * as fc from '../../../../test/support/fastCheck.ts';
import {
  anyNodes,
  anyPod,
  anyPods,
  NAMESPACES,
  NODE_NAMES,
} from '../../../../test/support/placement/anyCluster.ts';
import { handCluster, seenOf } from '../../../../test/support/placement/handCluster.ts';
import { mayRun } from '../../../../test/support/placement/slowPlacement.ts';
import { PlacementRules } from './placementRules.ts';

test('allows the same nodes as a naive reference implementation while Pods are placed one by one', () => {
  fc.assert(
    fc.property(
      anyNodes,
      anyPods,
      fc.array(anyPod, { minLength: 1, maxLength: 3 }),
      (allNodes, present, kinds) => {
        const start = handCluster(allNodes, present, NAMESPACES);
        const placements = kinds.map((podKind) => seenOf({ ...podKind, on: '' }).placement);
        const allRules = placements.map((placement) => new PlacementRules(placement, start));
        const placed = [...present];
        for (let turn = 0; turn < 2 * kinds.length; turn++) {
          const kind = kinds[turn % kinds.length] as (typeof kinds)[number];
          const placement = placements[turn % kinds.length] as (typeof placements)[number];
          const rules = allRules[turn % kinds.length] as PlacementRules;
          const cluster = { nodes: allNodes, pods: placed, namespaces: NAMESPACES };
          const open = NODE_NAMES.filter(
            (name) => (rules.nodeFault(name) ?? rules.podFault(name)) === undefined,
          );
          const expected = allNodes.filter((node) => mayRun(kind, node, cluster));
          expect(open).toEqual(expected.map(({ name }) => name));
          const [first] = open;
          if (first === undefined) continue;
          for (const other of allRules) other.change({ node: first, leaving: false, placement }, 1);
          placed.push({ ...kind, on: first });
        }
      },
    ),
    { numRuns: 2000, seed: 17 },
  );
});
