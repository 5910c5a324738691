import { runPart } from './runPart.ts';

await runPart('simulation', 4);
