export function findMisfits(fontPx: number): readonly string[];
