import { runPart } from './runPart.ts';

await runPart('slow', 1);
