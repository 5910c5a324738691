import { createContext } from 'preact';
import { useContext } from 'preact/hooks';
import type { Overview } from '../../wire.ts';
import type { Loaded } from './loaded.ts';

/** Overview data for the home page and the navigation counts. The shell loads it once for both. */
export const OverviewContext = createContext<Loaded<Overview>>({ reload: () => undefined });

export const useOverview = (): Loaded<Overview> => useContext(OverviewContext);
