import { API_VERSION } from '../../common/schema/mezzoKinds.ts';
import type { ImaginedJob } from '../../operator/src/whatIf/types.ts';
import { median, round } from '../statistics.ts';
import type { Measurement } from './measurement.ts';

/** Every node has 4 CPUs free. `victims` and `started` are the right answer. */
const QUESTIONS = {
  'a task that starts': { instances: 1, tier: 'preemptible', cpus: '1', started: 1, victims: 0 },
  '100 that start': { instances: 100, tier: 'preemptible', cpus: '1', started: 100, victims: 0 },
  'one that waits': { instances: 1, tier: 'preemptible', cpus: '5', started: 0, victims: 0 },
  'one that preempts': { instances: 1, tier: 'production', cpus: '5', started: 0, victims: 1 },
} as const;

type Question = (typeof QUESTIONS)[keyof typeof QUESTIONS];

const WARM_UP = 5;
const ROUNDS = 30;

const jobOf = (team: string, { instances, tier, cpus }: Question): ImaginedJob => ({
  kind: 'ServiceJob',
  mayReadClaims: true,
  job: {
    apiVersion: API_VERSION,
    kind: 'ServiceJob',
    metadata: { name: 'new', namespace: team, uid: 'uid-new' },
    spec: {
      role: team,
      tier,
      instances,
      template: { image: 'app:1', resources: { cpus, mem: '64Mi' } },
    },
  },
});

/** Returns the median milliseconds of each question's answer. Throws if an answer is wrong. */
export async function timeAnswers(run: Measurement, team: string): Promise<Record<string, number>> {
  const answerMs: Record<string, number> = {};
  for (const [name, question] of Object.entries(QUESTIONS)) {
    const times: number[] = [];
    while (times.length < WARM_UP + ROUNDS) {
      const { answer, ms } = await run.whatIf(jobOf(team, question));
      const started = answer.starts.reduce((sum, { instances }) => sum + instances, 0);
      const victims = answer.preempts?.victims.length ?? 0;
      if (started !== question.started || victims !== question.victims)
        throw new Error(`the what-if for ${name} has a wrong answer: ${JSON.stringify(answer)}`);
      times.push(ms);
    }
    answerMs[name] = round(median(times.slice(WARM_UP)), 1);
  }
  return answerMs;
}
