import type { KubeApi } from '../../../../common/ports/kubeApi.ts';
import type { World } from '../../runtime/world.ts';
import type { ClaimReader } from '../../scheduler/passes/moves/gatherMovers.ts';
import type { RevisionSpec } from '../revisionSpec.ts';
import { startsOf } from './decideClaims.ts';
import { gatherClaims } from './gatherClaims.ts';

/** Reads where the claims of a Pod let its replacement start, once the Pod has ended. */
export const readMovedClaims =
  ({ kube, world }: { readonly kube: KubeApi; readonly world: World }): ClaimReader =>
  async ({ metadata: { namespace = '', name }, spec, guest }) => {
    const options = { kube, world, isGuest: guest !== undefined, leavingPod: name };
    const template = { podTemplate: { spec } } as unknown as RevisionSpec;
    const verdict = await gatherClaims(options, namespace, template);
    if (startsOf(verdict).starts === 0) return undefined;
    const { constraints = [], exclusive, onePod, boundLater = false } = verdict ?? {};
    return { constraints, boundLater, isExclusive: (exclusive ?? onePod) !== undefined };
  };
