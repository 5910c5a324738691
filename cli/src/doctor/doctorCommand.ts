import { errorMessage } from '../../../common/model/errorMessage.ts';
import { resembles } from '../../../common/model/nearestNames.ts';
import type { AdmissionPreview } from '../../../common/schema/http/whatIf.ts';
import type { Answer, Call, CommandEntry } from '../command.ts';
import { OPERATOR_NAMESPACE, OPERATOR_OPTIONS } from '../operator/askOperator.ts';
import { decideAdmission } from './decideAdmission.ts';
import { decideReport, type Report } from './decideReport.ts';
import { describeAdmission } from './describeAdmission.ts';
import { describeReport } from './describeReport.ts';
import type { Metadata, Snapshot } from './facts.ts';
import { askLeader, gatherSnapshot } from './gather/gatherSnapshot.ts';
import { isSystemNamespace } from './tenants.ts';

/** The printed commands lack the flags by which this call has chosen its cluster. */
function answerOf({ options }: Call, report: Report, text: string): Answer {
  const flags = ['context', 'kubeconfig'].flatMap((name) =>
    options[name] === undefined ? [] : `--${name}`,
  );
  const note = `\n\nRun these commands with the same ${flags.join(' and ')} as this one.`;
  const needsNote = flags.length > 0 && /^ +\$ /m.test(text);
  return { text: needsNote ? text + note : text, data: report, failed: !report.ok };
}

async function examine(call: Call): Promise<Answer> {
  const report = decideReport(await gatherSnapshot(call));
  return answerOf(call, report, describeReport(report, call.style));
}

function findNamespace(
  { facts: { namespaces, release }, unread }: Snapshot,
  name: string,
): Metadata {
  if (namespaces === undefined) throw new Error(unread.namespaces);
  if (isSystemNamespace(name, release))
    throw new Error(
      `namespace ${name} cannot be admitted: Mezzo gates no Pods in its own namespace or in kube-*`,
    );
  const found = namespaces.find((metadata) => metadata.name === name);
  if (found !== undefined) return found;
  const meant = namespaces.find((metadata) => resembles(name, metadata.name));
  throw new Error(
    `there is no namespace ${name}; ${meant ? `did you mean ${meant.name}?` : '`kubectl get namespaces` lists them'}`,
  );
}

async function previewAdmission(call: Call, names: readonly string[]): Promise<Answer> {
  const snapshot = await gatherSnapshot(call, names);
  const namespaces = names.map((name) => findNamespace(snapshot, name));
  const { facts, unread } = snapshot;
  const fail = (why: unknown): never => {
    throw new Error(`cannot predict the admission of ${names.join(', ')}: ${errorMessage(why)}`);
  };
  if (unread.pods !== undefined) fail(unread.pods);
  if (facts.leaders !== undefined && unread.statuses !== undefined)
    fail(`${unread.statuses}; run \`mezzo doctor\``);
  const [namespace, ...others] = names;
  const question = { namespace, others };
  const preview = await askLeader<AdmissionPreview>(
    call,
    facts.release,
    '/api/what-if/admit',
    question,
  ).catch(fail);
  const admission = decideAdmission(snapshot, namespaces, preview);
  return answerOf(call, admission, describeAdmission(admission, call.style));
}

export const DOCTOR_COMMAND: CommandEntry = {
  usage: 'doctor',
  does: 'checks the installation, its security, and the roles and quotas; prints what needs attention, with remedies; exits with 1 on a serious finding',
  options: [
    [
      '--admit <namespace...>',
      'instead: show what the label mezzo.dev/admit=true would do to these namespaces together',
    ],
    [OPERATOR_NAMESPACE[0], 'namespace where Mezzo is installed; by default it is found'],
    ...OPERATOR_OPTIONS.filter((option) => option !== OPERATOR_NAMESPACE),
  ],
  run(call) {
    const { admit } = call.options;
    if (admit === undefined) return examine(call);
    return previewAdmission(call, [...new Set([admit].flat().join().split(','))]);
  },
};
