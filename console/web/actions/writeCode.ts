type Code = typeof import('./perform.ts') & typeof import('../parts/yaml/editor.tsx');

/**
 * Loads the code that writes, which is not part of the first load. `main.tsx` sets this, because the
 * code shares a file with pages that have buttons, and an import from a button would be a cycle.
 */
export const writeCode = {} as { load: () => Promise<Pick<Code, 'perform' | 'Editor'>> };
