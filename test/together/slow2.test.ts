import { runPart } from './runPart.ts';

await runPart('slow', 2);
