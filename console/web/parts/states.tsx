import type { ComponentChildren } from 'preact';
import { ApiError } from '../data/api.ts';
import type { Loaded } from '../data/loaded.ts';
import { Clock } from './time.tsx';

/** Empty state: explains why there is no data and what to do. */
export const Empty = (props: {
  readonly title: string;
  /** Whether this is the page's only content. */
  readonly isPage?: boolean;
  readonly children?: ComponentChildren;
}) => (
  <div class="empty">
    {props.isPage ? <h1>{props.title}</h1> : <strong>{props.title}</strong>}
    {props.children}
  </div>
);

/** Loading indicator. It appears only after 300 ms, so that short waits show nothing. */
export const Loading = ({ what = 'Loading' }: { readonly what?: string }) => (
  <p class="loading" role="status">
    {what} …
  </p>
);

/** Error message for an input; hidden while it is empty. */
export const Fault = ({ text }: { readonly text: string }) =>
  text === '' ? null : (
    <p class="fault" role="alert">
      {text}
    </p>
  );

/** An error, with the time of the data that are still shown. */
export const Failure = (props: {
  readonly text: string;
  readonly asOf?: number | undefined;
  readonly retry?: () => void;
}) => (
  <div class="notice" role="alert">
    <span>
      {props.asOf === undefined ? null : (
        <>
          As of <Clock at={props.asOf} />:{' '}
        </>
      )}
      {props.text}
    </span>
    {props.retry === undefined ? null : (
      <button type="button" class="button plain" onClick={props.retry}>
        Try again
      </button>
    )}
  </div>
);

/**
 * Renders loaded data, with any error above it, or a loading indicator. Data already shown remain
 * if their object is deleted; `missing` is rendered if the object was not found in the first place.
 * `title` is the page heading until data arrive.
 */
export function Answer<T>(props: {
  readonly of: Loaded<T>;
  readonly what?: string;
  readonly title?: string;
  readonly missing?: ComponentChildren;
  readonly children: (data: T) => ComponentChildren;
}) {
  const { data, error, asOf, reload } = props.of;
  const isMissing = error instanceof ApiError && error.status === 404;
  if (isMissing && data === undefined && props.missing !== undefined) return <>{props.missing}</>;
  return (
    <>
      {data !== undefined || props.title === undefined ? null : <h1>{props.title}</h1>}
      {error === undefined ? null : <Failure text={error.message} asOf={asOf} retry={reload} />}
      {data === undefined ? (
        error === undefined ? (
          <Loading {...(props.what === undefined ? {} : { what: props.what })} />
        ) : null
      ) : (
        props.children(data)
      )}
    </>
  );
}
