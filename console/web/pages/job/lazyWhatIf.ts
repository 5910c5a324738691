import { lazy } from '../../parts/lazy.tsx';

export const WhatIf = lazy(async () => (await import('../../app/rarePages.ts')).WhatIf);
