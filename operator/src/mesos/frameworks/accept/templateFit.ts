import { describeRefusal } from '../../../../../common/explain/vetoes.ts';
import type { Veto } from '../../../../../common/model/causes/veto.ts';
import { errorMessage } from '../../../../../common/model/errorMessage.ts';
import { taintText, untolerated } from '../../../../../common/model/taints.ts';
import type { Pod } from '../../../../../common/schema/kubeObjects.ts';
import { hasEnded } from '../../../capacity/ledger.ts';
import { taintsOf } from '../../../capacity/taintsOf.ts';
import type { FitCheck } from '../../../offers/types.ts';
import { brokenConstraint } from '../../../placement/constraints.ts';
import { constraintVeto } from '../../../placement/fitChecks.ts';
import { CachedCluster } from '../../../placement/gather/seenCluster.ts';
import { readPlacement } from '../../../placement/podRules/placementOf.ts';
import { PlacementRules } from '../../../placement/podRules/placementRules.ts';
import { agentOfPod } from '../../../tasks/agentOfPod.ts';
import type { ClaimsVerdict } from '../../../workloads/claims/decideClaims.ts';
import { readClaims } from '../../../workloads/claims/gatherClaims.ts';
import { hostnameOf } from '../../../workloads/hostnameOf.ts';
import { aboutTemplate, type NamedTemplate } from '../pod/namedTemplate.ts';
import type { FrameworkHubOptions } from '../types.ts';

type Options = Pick<FrameworkHubOptions, 'kube' | 'world'>;

/** Applies the placement rules and claims of a job's podTemplate to the node that a framework chose. */
export class TemplateFit {
  readonly #options: Options;
  /** Tasks that are launched together share one read. */
  readonly #reading = new Map<NamedTemplate, Promise<FitCheck>>();

  constructor(options: Options) {
    this.#options = options;
  }

  /**
   * Reads the template's claims, and returns the check. A task without a template is checked for
   * taints, because its offer may be due to the tolerations of a template.
   */
  read(namespace: string, template: NamedTemplate | undefined): Promise<FitCheck> {
    if (template === undefined) return Promise.resolve((pod) => this.#taintFault(pod));
    const reading =
      this.#reading.get(template) ??
      this.#checkOf(namespace, template).finally(() => this.#reading.delete(template));
    this.#reading.set(template, reading);
    return reading;
  }

  async #checkOf(namespace: string, template: NamedTemplate): Promise<FitCheck> {
    try {
      const claims = await readClaims({ ...this.#options, isStarting: true }, namespace, template);
      return (pod, starting) => {
        const fault =
          this.#taintFault(pod) ??
          this.#ruleFault(pod, starting) ??
          (claims && this.#claimFault(pod, starting, claims));
        return fault && aboutTemplate(template.name, fault);
      };
    } catch (error) {
      const fault = `its claims could not be read: ${errorMessage(error)}`;
      return () => aboutTemplate(template.name, fault);
    }
  }

  #taintFault({ spec: { nodeName: name = '', tolerations = [] } }: Pod): string | undefined {
    const node = this.#options.world.nodes.get({ name });
    const taint = node && untolerated(tolerations, taintsOf(node));
    return taint && `${name} has the taint ${taintText(taint)}, which the task does not tolerate`;
  }

  #ruleFault(pod: Pod, starting: () => readonly Pod[]): string | undefined {
    const { nodeName = '' } = pod.spec;
    const placement = readPlacement(pod, pod.metadata.namespace ?? '');
    const rules = new PlacementRules(placement, new CachedCluster(this.#options.world, starting));
    const veto = rules.nodeFault(nodeName) ?? rules.podFault(nodeName);
    return veto && describe(nodeName, veto);
  }

  #claimFault(pod: Pod, starting: () => readonly Pod[], claims: ClaimsVerdict): string | undefined {
    const { world } = this.#options;
    const { fault = claims.busy, constraints, exclusive, onePod } = claims;
    if (fault !== undefined) return fault;
    if (claims.boundLater === true)
      return 'one of its PersistentVolumeClaims waits for its first consumer; mount it once in a job or a Pod, which binds it';
    const { nodeName = '' } = pod.spec;
    const broken = brokenConstraint(
      constraints,
      { hostname: hostnameOf(world, nodeName) },
      () => 0,
    );
    if (broken !== undefined) return describe(nodeName, constraintVeto(broken));
    // Other tasks may have started while the claims were read.
    const claim = onePod ?? exclusive;
    if (claim === undefined) return undefined;
    const { namespace } = pod.metadata;
    const rival = [...world.pods.byIndex('claim', `${namespace}/${claim}`), ...starting()].find(
      (other) =>
        other.metadata.namespace === namespace &&
        !hasEnded(other) &&
        other.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim) &&
        (onePod !== undefined || (agentOfPod(other) ?? nodeName) !== nodeName),
    );
    return (
      rival && `PersistentVolumeClaim ${claim} cannot be shared with Pod ${rival.metadata.name}`
    );
  }
}

const describe = (node: string, veto: Veto): string => `${node} ${describeRefusal({ veto })}`;
