import type { ComponentType } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { Failure, Loading } from './states.tsx';

/** Returns a component whose code is loaded when it is first shown. This keeps the first load small. */
export function lazy<Props extends object>(
  load: () => Promise<ComponentType<Props>>,
): ComponentType<Props> {
  let Loaded: ComponentType<Props> | undefined;
  return function Lazy(props: Props) {
    const [state, setState] = useState<'loading' | 'loaded' | 'failed'>('loading');
    useEffect(() => {
      const show = async (): Promise<void> => {
        Loaded ??= await load();
        setState('loaded');
      };
      show().catch(() => setState('failed'));
    }, []);
    if (Loaded !== undefined) return <Loaded {...props} />;
    return state === 'failed' ? (
      <Failure
        text="Part of the page failed to load; the console may have been upgraded."
        retry={() => location.reload()}
      />
    ) : (
      <Loading />
    );
  };
}
