type Reasons = { readonly [effect: string]: string };

const lost = (path: string, value: string): string => `missing: ${path} = ${JSON.stringify(value)}`;
const lostRule = (expression: string): string =>
  lost('ValidatingAdmissionPolicy spec.validations[].expression', expression);
const lostMessage = (message: string): string =>
  lost('ValidatingAdmissionPolicy spec.validations[].message', message);
const lostCondition = (expression: string): string =>
  lost('ValidatingAdmissionPolicy spec.matchConditions[].expression', expression);
const because = (reason: string, effects: readonly string[]): Reasons =>
  Object.fromEntries(effects.map((effect) => [effect, reason]));

const MOVED_UNTIL_8C42A8D9: Reasons = {
  'missing: DaemonSet spec.template.spec.containers[].args[] = "$(MEZZO_NAME_OVERRIDE_EXECUTORS_SERVICE_HOST):15061"':
    'the agent appends --executor-port, and puts an IPv6 address in brackets',
  'missing: Job spec.activeDeadlineSeconds = 301':
    'the program of the uninstall hook sets it once it has started: MEZZO_UNINSTALL_JOB_SECONDS',
  [lostRule(
    "!oldObject.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')",
  )]: 'the same for deletions; changes of Nodes have a rule of their own',
  [lostRule(
    "variables.deleting || object.spec.?volumes.orValue([]).all(v, !has(v.hostPath) || (variables.folderPod && v.hostPath.path == '/operator/volumeRoot'))",
  )]: 'the same path, in a rule that rbac.taskPrivileges opens for jobs',
  [lostRule(
    "variables.deleting || !variables.folderPod || variables.containers.all(c, c.image == 'operator.volumeImage')",
  )]: 'the same image; a Pod is judged when it is made',
  'still there: Role rules[].resourceNames[] = "mezzo-operator"':
    "another role: callers may read the operator's lease, whose name no value changes",
  'still there: ClusterRole rules[].verbs[] = "deletecollection"':
    'another role: the operator deletes the Pods of a deleted job together, whatever rbac.aggregate says',
};

// Parts of the CEL expressions of 8c42a8d9.
const isGated = (pod: string): string =>
  `${pod}.spec.?schedulingGates.orValue([]).exists(g, g.name == 'mezzo.dev/admission')`;
const hasLabel = (pod: string, name: string): string =>
  `'mezzo.dev/${name}' in ${pod}.metadata.?labels.orValue({})`;
const hasRecord = (pod: string): string =>
  `(${hasLabel(pod, 'admitted')} || 'mezzo.dev/admitted-as' in ${pod}.metadata.?annotations.orValue({}))`;
const account = (name: string): string => `'system:serviceaccount:mezzo-system:${name}'`;
const isUser = (name: string): string => `request.userInfo.username == ${account(name)}`;
const updatesGuest = (operator: string, otherwise: string): string =>
  `${isUser(operator)} ? (request.operation == 'UPDATE' && !(${hasLabel('oldObject', 'framework')}) && ` +
  `(${hasLabel('oldObject', 'admitted')} || ${isGated('oldObject')})) : ${otherwise}`;

const IS_OF_TENANTS =
  "!request.namespace.startsWith('kube-') && request.namespace != 'mezzo-system'";

const WEBHOOK = 'MutatingWebhookConfiguration webhooks[]';

const MOVED_SINCE_8C42A8D9: Reasons = {
  ...because(
    'the condition gate-must-change has both, and also takes the gate off a Pod that got a node',
    [WEBHOOK, 'ValidatingAdmissionPolicy spec'].flatMap((owner) => [
      lost(`${owner}.matchConditions[].name`, 'no-node'),
      lost(`${owner}.matchConditions[].expression`, "object.spec.?nodeName.orValue('') == ''"),
      lost(`${owner}.matchConditions[].name`, 'not-gated'),
      lost(`${owner}.matchConditions[].expression`, `!${isGated('object')}`),
    ]),
  ),
  [lostCondition(
    `request.userInfo.username != ${account('operator-service-account-name')} && !request.namespace.startsWith('kube-') && ` +
      `(${hasRecord('object')} || ${hasRecord('oldObject')} || ${isGated('oldObject')})`,
  )]: 'the same while Mezzo is installed',
  ...because(
    'the label mezzo.dev/framework alone no longer exempts a Pod from the rules for guests',
    [
      lost(`${WEBHOOK}.objectSelector.matchExpressions[].key`, 'mezzo.dev/framework'),
      lost(`${WEBHOOK}.objectSelector.matchExpressions[].operator`, 'DoesNotExist'),
      lostMessage(
        'only Mezzo and users with the permission admit on podsets.mezzo.dev (cluster administrators, ClusterRole ' +
          'mezzo-system-mezzo-name-override-platform-editor) may change the label mezzo.dev/framework of a gated or admitted Pod',
      ),
      lostCondition(
        updatesGuest('operator-service-account-name', isUser('mezzo-name-override-watchdog')),
      ),
      lostCondition(updatesGuest('mezzo-operator', isUser('guests-watchdog-service-account-name'))),
      lostCondition(updatesGuest('mezzo-operator', 'false')),
    ],
  ),
  ...because(
    'two rules ask for the two permissions, and create on stages/namespace suffices for the first',
    [
      lostRule(
        "!variables.createsNamespace || (authorizer.group('').resource('namespaces').check('create').allowed() && " +
          "authorizer.group('rbac.authorization.k8s.io').resource('clusterroles').namespace(variables.name).name('stages-owner-role').check('bind').allowed())",
      ),
      ...[
        'edit; the ClusterRole mezzo-system-mezzo-name-override',
        'stages-owner-role; the ClusterRole mezzo-system-mezzo',
      ].map((roles) =>
        lostMessage(
          `spec.owner takes the permissions to create namespaces and to bind the ClusterRole ${roles}-stage-creator has both`,
        ),
      ),
    ],
  ),
  ...because(
    "the same rules, which also allow the stand-ins in Mezzo's namespace",
    [
      "variables.folderPod || request.namespace in ['operator-watch-namespaces']",
      "variables.folderPod || variables.placeholder || request.namespace in ['operator-watch-namespaces']",
      `variables.folderPod || variables.placeholder || (${IS_OF_TENANTS})`,
      `${hasLabel('variables.pod', 'framework')} || variables.folderPod || variables.placeholder`,
      `request.operation != 'UPDATE' || ${hasLabel('oldObject', 'framework')} || variables.placeholder`,
      `${IS_OF_TENANTS} && request.namespace in ["operator-watch-namespaces"]`,
      `${isUser('operator-service-account-name')} || (variables.wasGated && object.status.?nominatedNodeName.orValue('') == '' && ` +
        `!(variables.isRelease && ${hasRecord('object')}))`,
    ].map(lostRule),
  ),
  ...because(
    "the operator's own Role now always allows it to patch pods/status, also without placeholders",
    ['Role metadata.name', 'RoleBinding metadata.name', 'RoleBinding roleRef.name'].map((path) =>
      lost(path, 'mezzo-system-mezzo-name-override-placeholders'),
    ),
  ),
};

const MOVED_SINCE_12068233 = because(
  "another class: that of Mezzo's own Pods exists whatever operator.priorityClasses names",
  [
    'apiVersion = "scheduling.k8s.io/v1"',
    'kind = "PriorityClass"',
    'metadata.labels.app.kubernetes.io/component = "operator"',
    'metadata.labels.app.kubernetes.io/instance = "mezzo"',
    'metadata.labels.app.kubernetes.io/managed-by = "Helm"',
    'metadata.labels.app.kubernetes.io/part-of = "mezzo"',
    'metadata.labels.app.kubernetes.io/version = "0.1.0"',
    'metadata.labels.helm.sh/chart = "mezzo-0.1.0"',
    'preemptionPolicy = "Never"',
  ].map((effect) => `still there: PriorityClass ${effect}`),
);

/** Parts of the condition `gains-an-exemption` of 12068233. */
const GAINS = [
  (pod: string) => `${pod}.metadata.?annotations[?'mezzo.dev/above-limit'].orValue('') == 'true'`,
  (pod: string) => `${pod}.metadata.?ownerReferences.orValue([]).exists(o, o.kind == 'DaemonSet')`,
  (pod: string) => `'kubernetes.io/config.mirror' in ${pod}.metadata.?annotations.orValue({})`,
].map((has) => `(${has('object')} && !(oldObject != null && ${has('oldObject')}))`);

const WIDER_SINCE_12068233: Reasons = {
  [lostCondition(
    `!(${hasLabel('object', 'framework')} && 'mezzo.dev/role-path' in object.metadata.?annotations.orValue({})) && ` +
      `(${GAINS.join(' || ')}) && ${IS_OF_TENANTS} && request.namespace in ["operator-watch-namespaces"] && ` +
      "authorizer.serviceAccount('mezzo-system', 'operator-service-account-name').group('coordination.k8s.io')" +
      ".resource('leases').namespace('mezzo-system').name('mezzo-operator').check('update').allowed()",
  )]: 'the same namespaces; it also matches changes of a Pod that was released without a node',
};

const MERGED_SINCE_12068233 = because(
  'the policy pod-rules has their rules, which `podRulesOf` compares',
  ['admission', 'exemptions', 'guests', 'task-metadata', 'task-pods'].flatMap((policy) =>
    ['Policy metadata.name', 'PolicyBinding metadata.name', 'PolicyBinding spec.policyName'].map(
      (path) => lost(`ValidatingAdmission${path}`, `mezzo-system-mezzo-name-override-${policy}`),
    ),
  ),
);

const COUNTED_SINCE_12068233: Reasons = {
  [lost('PrometheusRule spec.groups[].rules[].for', '6h')]:
    'the alerts on unused CPU and memory count six hours of history in their queries',
};

/** Effects of released values that today's chart has in another way, each with that way. */
export const MOVED: Reasons = {
  ...MOVED_UNTIL_8C42A8D9,
  ...MOVED_SINCE_8C42A8D9,
  ...MOVED_SINCE_12068233,
  ...WIDER_SINCE_12068233,
  ...MERGED_SINCE_12068233,
  ...COUNTED_SINCE_12068233,
};
