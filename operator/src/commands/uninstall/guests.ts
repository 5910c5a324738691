import { ADMISSION_GATE, ADMITTED_LABEL } from '../../../../common/model/guest.ts';
import { ANNOTATION } from '../../../../common/model/labels.ts';
import { sleep } from '../../../../common/ports/clock.ts';
import type { ResourceRef } from '../../../../common/ports/kubeApi.ts';
import type { Pod } from '../../../../common/schema/kubeObjects.ts';
import { ignoreMissing, inParallel } from '../objects.ts';
import type { CommandTools } from '../tools.ts';
import { clearNomination, unboundPods, ungatePods } from '../ungate/ungatePods.ts';

const admissionKind = (version: string, kind: string): ResourceRef => ({
  group: 'admissionregistration.k8s.io',
  version,
  kind,
  plural: `${kind.toLowerCase()}s`,
  namespaced: false,
});

const GATING_KINDS = [
  admissionKind('v1', 'MutatingAdmissionPolicyBinding'),
  admissionKind('v1beta1', 'MutatingAdmissionPolicyBinding'),
  admissionKind('v1', 'MutatingWebhookConfiguration'),
];

/** An API server reloads its policies once per second, and gates new Pods until then. */
const POLICY_RELOAD_MS = 3_000;

/** Deletes the policy bindings or webhook configurations with these names, unless Helm already has. */
export async function stopGating(
  { api, clock }: CommandTools,
  names: readonly string[],
): Promise<void> {
  for (const name of names)
    for (const ref of GATING_KINDS) await ignoreMissing(api.delete(ref, { name }));
  await sleep(clock, POLICY_RELOAD_MS);
}

/** A nomination of another node is kube-scheduler's. */
const isNominatedByMezzo = ({ metadata, status }: Pod): boolean =>
  metadata.labels?.[ADMITTED_LABEL] !== undefined &&
  metadata.annotations?.[ANNOTATION.agent] === status?.nominatedNodeName;

/**
 * Removes Mezzo's gates and nominations, and returns the number of gates. Admitted Pods keep their
 * record, so a later installation charges them as before.
 */
export async function ungateGuests(tools: CommandTools): Promise<number> {
  const { api, log } = tools;
  const { ungated, failures } = await ungatePods(tools, { cause: 'Mezzo was uninstalled' });
  log.info('gates removed', { count: ungated });
  for await (const pods of unboundPods(api))
    await inParallel(pods.filter(isNominatedByMezzo), (pod) =>
      ignoreMissing(clearNomination(api, pod)),
    );
  if (failures.length > 0)
    throw new Error(
      `the gate ${ADMISSION_GATE} stays on ${failures.length} of ${failures.length + ungated} Pods; delete them, ` +
        `or remove the cause and run "npm run ungate -- --now". The first is ${failures[0]}`,
    );
  return ungated;
}
