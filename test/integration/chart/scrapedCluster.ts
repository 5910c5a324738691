import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PodUsage } from '../../../common/model/podUsage.ts';
import type { Pod } from '../../../common/schema/kubeObjects.ts';
import { tryExec } from '../../../local-cluster/support/exec.ts';
import { REPOSITORY } from '../../../local-cluster/support/paths.ts';
import { createMetrics } from '../../../operator/src/views/metrics.ts';
import { runCommand } from '../../compat/runCommand.ts';
import { commandsIn } from '../../drill/guidePage.ts';
import { runbookOf } from '../../drill/runbookNotes.ts';
import { isRunning } from '../../simulation/guests/guestFacts.ts';
import type { GuestWorld } from '../../simulation/guests/guestWorld.ts';
import { textAt } from '../../support/markdownLinks.ts';
import { serveOperator } from '../../support/wholeOperator.ts';

const RULES = join(REPOSITORY, 'charts/mezzo/files/rules.yaml');
/** Without an order, promtool sometimes evaluates the alerts first, and they fire one step later. */
const GROUP_ORDER = ['mezzo.roles', 'mezzo.alerts'];
const SCRAPED =
  /^(mezzo_leader|mezzo_(?:role|job)_(?:allocated|used|unmeasured|idle_reserved|saves)_\w+)(?:\{(.*)\})? (\S+)$/gm;

type UsageOf = (pod: Pod, minute: number) => Omit<PodUsage, 'uid'>;

/** A simulated cluster whose nodes report usage, and whose leader is scraped once a minute. */
export class ScrapedCluster {
  readonly #world: GuestWorld;
  readonly #usageOf: UsageOf;
  readonly #metrics = createMetrics();
  readonly #scrapes: ReadonlyMap<string, string>[] = [];

  constructor(world: GuestWorld, usageOf: UsageOf) {
    this.#world = world;
    this.#usageOf = usageOf;
  }

  async passMinutes(count: number): Promise<void> {
    for (let passed = 0; passed < count; passed += 1) {
      await this.#world.pass(55);
      const { operator } = this.#world.leader;
      const running = this.#world.pods.filter(isRunning);
      for (const [node, pods] of Map.groupBy(running, ({ spec }) => spec.nodeName ?? ''))
        operator.usage.report(
          node,
          pods.map((pod) => ({
            uid: pod.metadata.uid ?? '',
            ...this.#usageOf(pod, this.#scrapes.length),
          })),
        );
      await this.#world.pass(5);
      const text = await this.#metrics.render(operator.views);
      const instance = `instance="leader-${operator.term()?.epoch}"`;
      this.#scrapes.push(
        new Map(
          [...text.matchAll(SCRAPED)].map(([, name, labels = '', value = '']) => [
            `${name}{${instance},${labels}}`,
            value,
          ]),
        ),
      );
    }
  }

  /**
   * Evaluates the chart's rules over all scrapes. Returns promtool's complaint unless exactly these
   * alerts on waste are active now, each given by its labels `alertname`, `alertstate` and `role`.
   */
  async checkAlerts(promtool: string, alerts: readonly string[]): Promise<string> {
    const names = new Set(this.#scrapes.flatMap((scrape) => [...scrape.keys()]));
    const series = [...names].map((name) => ({
      series: name,
      values: this.#scrapes.map((scrape) => scrape.get(name) ?? 'stale').join(' '),
    }));
    const query = {
      expr: 'count by (alertname, alertstate, role) (ALERTS{alertname=~"Allocated.*|JobOversized"})',
      eval_time: `${this.#scrapes.length - 1}m`,
      exp_samples: alerts.map((labels) => ({ labels, value: 1 })),
    };
    const tests = [{ interval: '1m', input_series: series, promql_expr_test: [query] }];
    return await testRules(promtool, tests);
  }

  /** Runs a line that begins with `mezzo` against the leader's HTTP API, and returns its output. */
  async run(line: string): Promise<string> {
    const { api, clock, leader } = this.#world;
    const server = await serveOperator(leader.operator, clock, { anonymousPrincipal: 'local' });
    try {
      const url = `http://127.0.0.1:${server.port}`;
      return (await runCommand({ api, clock, url }, line.split(' ').slice(1))).text;
    } finally {
      await Promise.all([server.close(100), clock.advance(200)]);
    }
  }
}

/** Returns the commands in the runbook of an alert. */
export function runbookCommands(alert: string): readonly string[] {
  const page = textAt(join(REPOSITORY, runbookOf(alert)));
  return commandsIn(page, { inProse: true }).map(({ text }) => text);
}

/** Runs tests against the chart's rules. Returns promtool's complaint, or an empty text. */
export async function testRules(promtool: string, tests: readonly object[]): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'mezzo-alerts-'));
  try {
    const file = join(folder, 'test.json');
    const suite = { rule_files: [RULES], group_eval_order: GROUP_ORDER, tests };
    await writeFile(file, JSON.stringify(suite));
    const { code, stdout, stderr } = await tryExec(promtool, ['test', 'rules', file], {
      timeoutMs: 240_000,
    });
    return code === 0 ? '' : `exit ${code}: ${stdout}${stderr}`;
  } finally {
    await rm(folder, { recursive: true });
  }
}
