import type { WebhookAnswer } from '../../../common/ports/webhook.ts';
import type { Stage } from '../stage.ts';

/** A notification that the server has accepted, in any format. */
export interface Arrival {
  readonly id: string;
  readonly name: string;
  readonly event: string;
  readonly count?: number;
  readonly url: string;
  readonly authorization: string | undefined;
  readonly atMs: number;
}

type Content = Pick<Arrival, 'id' | 'name' | 'event' | 'count'>;
type Body =
  | { readonly notices: readonly Content[] }
  | { readonly text: string }
  | { readonly labels: Record<'notice_id' | 'name' | 'alertname', string> }[];

export const WRONG_TOKEN = 'expired';
/** The limit of Slack. */
const MIN_INTERVAL_MS = 1000;
const SLACK_EVENTS: Readonly<Record<string, string>> = {
  'did not run': 'RunSkipped',
  'is waiting': 'LongWait',
};

function contentsOf(body: Body): readonly Content[] {
  if ('notices' in body) return body.notices;
  if ('text' in body)
    return body.text.split('\n').map((line) => {
      const [, name = '', verb = '', id = ''] =
        /^\w+ \w+\/(\S+) (.+?) \(role .*\[(.+)\]$/.exec(line) ?? [];
      return { id, name, event: SLACK_EVENTS[verb] ?? verb };
    });
  return body.map(({ labels }) => ({
    id: labels.notice_id,
    name: labels.name,
    event: labels.alertname.replace('Mezzo', ''),
  }));
}

/** Plays all receivers, and judges the pace of the requests to each address. */
export class WebhookServer {
  readonly arrivals: Arrival[] = [];
  /** The answers to the next requests, by address. Further requests are accepted. */
  readonly refusals = new Map<string, Omit<WebhookAnswer, 'body'>[]>();
  readonly #stage: Stage;
  readonly #last = new Map<string, { readonly atMs: number; readonly pauseMs: number }>();

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.onPost = (url, body, { authorization }) => {
      const atMs = stage.clock.monotonicMs();
      const status = authorization === `Bearer ${WRONG_TOKEN}` ? 401 : 200;
      const answer = this.refusals.get(url)?.shift() ?? { status };
      const contents = contentsOf(body as Body);
      const names = contents.map(({ name, event }) => `${event} of ${name}`).join(', ');
      stage.history.note('   ', `${url} answers ${JSON.stringify(answer)} to ${names}`);
      this.#judgePace(url, atMs);
      this.#last.set(url, { atMs, pauseMs: Number(answer.retryAfter ?? 0) * 1000 });
      if (answer.status === 200)
        this.arrivals.push(
          ...contents.map((content) => ({ ...content, url, authorization, atMs })),
        );
      return Promise.resolve({ ...answer, body: '' });
    };
  }

  #judgePace(url: string, nowMs: number): void {
    const { atMs = -Infinity, pauseMs = 0 } = this.#last.get(url) ?? {};
    const report = (kind: string): void => {
      const message = `${kind}: ${url} got a request after ${nowMs - atMs} ms`;
      this.#stage.findings.push({ oracle: 'notices', kind, message });
    };
    if (nowMs - atMs < MIN_INTERVAL_MS) report('an address gets requests too fast');
    // A new leader does not know the pauses that its predecessor was asked for.
    else if (nowMs - atMs < pauseMs && this.#stage.killedMs < atMs)
      report('Retry-After is ignored');
  }
}
