import { configureGlobal } from 'fast-check';

export * from 'fast-check';

// Use a fixed seed, so that test results depend only on the code. Set MEZZO_SEED=N to try other
// cases.
configureGlobal({ seed: Number(process.env['MEZZO_SEED'] ?? 1) });
