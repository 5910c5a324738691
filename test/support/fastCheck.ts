import { configureGlobal } from 'fast-check';

export * from 'fast-check';

// Every run tries the same cases, so that a change alone decides whether it passes. MEZZO_SEED=N tries others.
configureGlobal({ seed: Number(process.env['MEZZO_SEED'] ?? 1) });
