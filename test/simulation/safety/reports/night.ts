import type { WebhookAnswer } from '../../../../common/ports/webhook.ts';
import { SECRETS } from '../../../../common/schema/kubeKinds.ts';
import { NAMESPACE } from '../../jobs.ts';
import { buildPodTemplate, type Change } from '../../model/changes.ts';
import type { Finding } from '../../model/finding.ts';
import { type Arrival, type WebhookServer, WRONG_TOKEN } from '../../model/webhookServer.ts';
import { NOTIFICATION_URL, type Stage } from '../../stage.ts';

// Source: docs/guide/notices.md and docs/guide/notices.md.

export const FORMATS = ['Mezzo', 'Slack', 'Alertmanager'] as const;

/** A CronJob with one receiver. All receivers of a format have the same address. */
export interface NightJob {
  readonly name: string;
  readonly spec: object;
  readonly role?: string;
  readonly hangs?: boolean;
  readonly due?: 'RunSkipped' | 'LongWait';
  readonly format: (typeof FORMATS)[number];
  readonly token: string | undefined;
}

/** Some minutes in which CronJobs stop running, and only their receivers can notice it. */
export interface Night {
  readonly jobs: readonly NightJob[];
  /** The first answers of each address. */
  readonly refusals: readonly Omit<WebhookAnswer, 'body'>[];
  readonly killAfterMs: number | undefined;
}

/** Two scheduled times, a change of leader, and the refusals fit into this time. */
const NIGHT_MS = 200_000;
/** An alert is repeated every minute, and may wait for the requests with other logins. */
const REPEAT_MS = 75_000;

const urlOf = (format: string): string => `${NOTIFICATION_URL}/${format}`;

function cronJobOf({ name, spec, role = 'night', hangs, format, token }: NightJob): Change {
  const address = token === undefined ? { url: urlOf(format) } : { secretName: name };
  const notify = [{ name: 'owner', ...address, format, longWaitSeconds: 30 }];
  const podTemplate = buildPodTemplate({
    name,
    cpus: 1,
    tolerates: ['night'],
    ...(!hangs && { runSeconds: 2 }),
  });
  const constraints = [{ attribute: 'hostname', operator: 'In', values: ['node-night'] }];
  const jobTemplate = { spec: { role, tier: 'production', podTemplate, constraints } };
  return { kind: 'create', of: 'cron', name, spec: { ...spec, notify, jobTemplate } };
}

/** Plays the night on a node of its own, and judges the notifications of each CronJob. */
export async function playNight(
  { jobs, refusals, killAfterMs }: Night,
  stage: Stage,
  server: WebhookServer,
): Promise<readonly Finding[]> {
  for (const format of FORMATS) server.refusals.set(urlOf(format), [...refusals]);
  for (const { name, format, token } of jobs) {
    if (token === undefined) continue;
    const data = { url: btoa(urlOf(format)), token: btoa(token) };
    const secret = { metadata: { name, namespace: NAMESPACE }, type: 'mezzo.dev/webhook', data };
    stage.api.create(SECRETS, secret);
  }
  stage.apply([
    { kind: 'node', name: 'node-night', cpus: 100, zone: 'night', taint: 'night' },
    { kind: 'create', of: 'role', name: 'night', spec: { path: 'night' } },
    ...jobs.map(cronJobOf),
  ]);
  if (killAfterMs !== undefined) stage.clock.setTimer(killAfterMs, () => stage.killOperator());
  await stage.clock.advance(NIGHT_MS);
  return jobs.flatMap((job) => {
    const arrivals = server.arrivals.filter(({ name }) => name.replace(/-\d+$/, '') === job.name);
    const kind = judge(job, arrivals, stage.clock.monotonicMs());
    return kind === undefined ? [] : { oracle: 'notices', kind, message: `${kind}: ${job.name}` };
  });
}

function judge(
  { due, format, token }: NightJob,
  arrivals: readonly Arrival[],
  nowMs: number,
): string | undefined {
  const login = token && `Bearer ${token}`;
  if (arrivals.some(({ url, authorization }) => url !== urlOf(format) || authorization !== login))
    return "a notice has another receiver's address or login";
  if (arrivals.some(({ event }) => event !== due)) return 'a notice is false';
  if (due === undefined || token === WRONG_TOKEN) return undefined;
  const last = arrivals.at(-1);
  if (last === undefined) return 'a CronJob that does not run sends no notice';
  if (arrivals.some(({ id }) => id !== last.id)) return 'one fault sends several notices';
  const isForgotten = format === 'Alertmanager' && nowMs - last.atMs > REPEAT_MS;
  return isForgotten ? 'an alert is not repeated' : undefined;
}
