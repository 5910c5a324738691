import { createRequire } from 'node:module';
import type { Circus } from '@jest/types';
import type { TestEnvironment } from 'jest-environment-node';
import { findKilled, type Outcome, type Search } from './findKilled.ts';
import type { Job, Note } from './runJob.ts';

const Base: typeof TestEnvironment = createRequire(import.meta.url)(
  '../gates/environment.mjs',
).default;

const send = (note: Note): void => void process.send?.(note);

/**
 * Switches the mutants on and off while Jest runs one test file. Loading the operator takes longer
 * than most tests, so a `search` job repeats each test in the loaded file, by Jest's retries.
 */
// oxlint-disable-next-line import/no-default-export -- jest reads an environment so
export default class MutatingEnvironment extends Base {
  readonly #job: Job;
  readonly #live: Set<string>;
  #on: ReadonlySet<string>;
  #reached = new Set<string>();
  #search: Search<void> | undefined;
  #hasFailed = false;
  /** The switches that this run has passed, and the number at which it counts as endless. */
  #steps = 0;
  #maxSteps = Infinity;

  constructor(...[config, context]: ConstructorParameters<typeof Base>) {
    super(config, context);
    this.#job = config.projectConfig.testEnvironmentOptions as unknown as Job;
    this.#live = new Set(this.#job.mutants);
    this.#on = new Set(this.#job.kind === 'once' ? this.#live : []);
    Object.assign(this.global, {
      [Symbol.for('RETRY_TIMES')]: this.#job.kind === 'search' ? 1_000_000 : 0,
      [Symbol.for('RETRY_IMMEDIATELY')]: true,
      stryCov_9fa48: () => {},
      stryMutAct_9fa48: (id: string) => {
        if (++this.#steps > this.#maxSteps) throw new Error('the test does not end');
        this.#reached.add(id);
        return this.#on.has(id);
      },
    });
  }

  handleTestEvent(event: Circus.Event): void {
    if (event.name === 'test_start') send({ kind: 'trying', mutants: [...this.#on] });
    if (this.#job.kind === 'once') {
      if (event.name === 'test_start' && this.#hasFailed) event.test.mode = 'skip';
      if (event.name === 'test_done') this.#hasFailed ||= event.test.errors.length > 0;
    } else if (event.name === 'test_start') {
      // Code that ran outside a test, such as a constant, does not run again in a retry.
      this.#deferReached();
    } else if (event.name === 'test_done') {
      const outcome = { hasFailed: event.test.errors.length > 0, reached: this.#reached };
      this.#search ??= this.#searchTest(outcome);
      const step = this.#search.next(outcome);
      this.#on = new Set(step.value ?? []);
      this.#reached = new Set();
      this.#steps = 0;
      // An error makes Jest run the test again.
      event.test.errors = step.done ? [] : [new Error('again')];
      if (step.done) [this.#search, this.#maxSteps] = [undefined, Infinity];
    }
  }

  override async teardown(): Promise<void> {
    this.#deferReached();
    await super.teardown();
  }

  #deferReached(): void {
    if (this.#reached.size > 0) send({ kind: 'deferred', mutants: [...this.#reached] });
    this.#reached = new Set();
  }

  /** Tries the mutants that the test has reached in its first run, in which all were off. */
  *#searchTest(first: Outcome): Search<void> {
    const covered = [...first.reached].filter((id) => this.#live.has(id));
    send({ kind: 'covered', mutants: covered });
    this.#maxSteps = 100 * this.#steps + 1_000_000;
    const killed = first.hasFailed ? [] : yield* findKilled(covered);
    // A test that also fails without a mutant has kept state from an earlier run.
    if (first.hasFailed || (killed.length > 0 && (yield []).hasFailed))
      return send({ kind: 'deferred', mutants: covered });
    for (const id of killed) this.#live.delete(id);
    send({ kind: 'killed', mutants: killed });
  }
}
