import { rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { httpRequest } from '../common/http/httpRequest.ts';
import { joinHostPort } from '../common/model/addresses.ts';
import { ensureAssets } from './assets/ensure.ts';
import { freePorts } from './support/freePorts.ts';
import { httpReady } from './support/httpReady.ts';
import { type ManagedProcess, startProcess } from './support/managedProcess.ts';

export interface ScrapeTarget {
  /** Host and port from which `/metrics` is scraped. */
  readonly address: string;
  /** Labels added to all series of the target, as a PodMonitor does. */
  readonly labels?: Readonly<Record<string, string>>;
  /** Name of the scrape job. Default: `mezzo`. */
  readonly job?: string;
}

interface Settings {
  /** The address to listen on. Default: loopback. */
  readonly host?: string | undefined;
  /** Settings of each scrape job, in Prometheus's own form, by the job's name. */
  readonly jobs?: Readonly<Record<string, object>>;
}

export interface Alert {
  readonly state: 'pending' | 'firing';
  readonly labels: Readonly<Record<string, string>>;
  readonly annotations: Readonly<Record<string, string>>;
}

/** Unix time and value. */
type Point = readonly [number, string];

const REQUEST_TIMEOUT_MS = 10_000;

/**
 * A Prometheus server that scrapes its targets and evaluates its rules every second. It exits
 * with this process and stores its files in `dir`.
 */
export class Prometheus {
  readonly url: string;
  readonly #dir: string;
  readonly #process: ManagedProcess;

  private constructor(dir: string, url: string, child: ManagedProcess) {
    this.#dir = dir;
    this.url = url;
    this.#process = child;
  }

  /** `rules` is the text of a rule file. */
  static async start(
    dir: string,
    rules: string,
    { host = '127.0.0.1', jobs = { mezzo: { honor_labels: true } } }: Settings = {},
  ): Promise<Prometheus> {
    const { prometheus: binary } = await ensureAssets(['prometheus']);
    const [port = 0] = await freePorts(1);
    const [config, ruleFile] = [join(dir, 'prometheus.yml'), join(dir, 'rules.yml')];
    await writeFile(ruleFile, rules);
    // JSON is YAML too.
    await writeFile(
      config,
      JSON.stringify({
        global: { scrape_interval: '1s', scrape_timeout: '1s', evaluation_interval: '1s' },
        rule_files: [ruleFile],
        scrape_configs: Object.entries(jobs).map(([name, settings]) => ({
          ...settings,
          job_name: name,
          file_sd_configs: [{ files: [targetsIn(dir)], refresh_interval: '1s' }],
          relabel_configs: [{ source_labels: ['__job'], regex: name, action: 'keep' }],
        })),
      }),
    );
    const child = await startProcess({
      name: 'prometheus',
      command: binary,
      dir,
      lifetime: 'parent',
      args: [
        `--config.file=${config}`,
        `--storage.tsdb.path=${join(dir, 'tsdb')}`,
        `--web.listen-address=${joinHostPort(host, port)}`,
      ],
    });
    const url = `http://${joinHostPort(host, port)}`;
    await httpReady('Prometheus', `${url}/-/ready`, child);
    return new Prometheus(dir, url, child);
  }

  /** Replaces the list of scrape targets. */
  async scrape(targets: readonly ScrapeTarget[]): Promise<void> {
    const path = targetsIn(this.#dir);
    const groups = targets.map(({ address, labels, job = 'mezzo' }) => ({
      targets: [address],
      labels: { ...labels, __job: job },
    }));
    await writeFile(`${path}.new`, JSON.stringify(groups));
    await rename(`${path}.new`, path);
  }

  async alerts(name: string): Promise<readonly Alert[]> {
    const { alerts } = await this.#ask<{ alerts: readonly Alert[] }>('alerts');
    return alerts.filter(({ labels }) => labels['alertname'] === name);
  }

  /** Returns the current value of the query's first series, or NaN if there is no series. */
  async valueOf(query: string): Promise<number> {
    const [first = Number.NaN] = await this.valuesOf(query);
    return first;
  }

  /** Returns the current value of each series of the query. */
  async valuesOf(query: string): Promise<readonly number[]> {
    const { result } = await this.#ask<{ readonly result: readonly { readonly value: Point }[] }>(
      'query',
      { query },
    );
    return result.map(({ value }) => Number(value[1]));
  }

  /** Returns the values of all series of the query, at each step of the last `seconds`. */
  async valuesOver(
    query: string,
    { seconds, step }: { readonly seconds: number; readonly step: number },
  ): Promise<readonly number[]> {
    const end = Date.now() / 1000;
    const span = { start: String(end - seconds), end: String(end), step: String(step) };
    const { result } = await this.#ask<{
      readonly result: readonly { readonly values: readonly Point[] }[];
    }>('query_range', { query, ...span });
    return result.flatMap(({ values }) => values.map(([, value]) => Number(value)));
  }

  /** Returns every value of `label` among the series that match `selector`. */
  labelValues(label: string, selector: string): Promise<readonly string[]> {
    return this.#ask(`label/${label}/values`, { 'match[]': selector });
  }

  /** Returns the health of each rule: `ok`, `err`, or `unknown` before its first evaluation. */
  async ruleHealth(): Promise<readonly string[]> {
    const { groups } = await this.#ask<{
      groups: readonly { readonly rules: readonly { readonly health: string }[] }[];
    }>('rules');
    return groups.flatMap(({ rules }) => rules.map(({ health }) => health));
  }

  stop(): Promise<void> {
    return this.#process.stop();
  }

  /** Calls the Prometheus HTTP API; throws Prometheus's error if the query fails. */
  async #ask<T>(path: string, query: Readonly<Record<string, string>> = {}): Promise<T> {
    const url = `${this.url}/api/v1/${path}?${new URLSearchParams(query).toString()}`;
    const { body } = await httpRequest(url, { signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS) });
    const { data, error } = (await json(body)) as { readonly data: T; readonly error?: string };
    if (error !== undefined) throw new Error(error);
    return data;
  }
}

const targetsIn = (dir: string): string => join(dir, 'targets.json');
