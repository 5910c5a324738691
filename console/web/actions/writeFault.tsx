import { errorMessage } from '../../../common/model/errorMessage.ts';
import type { KubeObject } from '../../../common/ports/kubeApi.ts';
import { Fault } from '../parts/states.tsx';
import type { Conflict } from './writeChange.ts';

const shown = (value: unknown): string => (value === undefined ? 'not set' : JSON.stringify(value));

/** Says why a write failed. For a conflict, it shows both values, and lets the user go on. */
export function WriteFault(props: {
  readonly error: unknown;
  readonly goOn: (seen: KubeObject) => void;
}) {
  if (!props.error) return null;
  const { now, fields = [] } = props.error as Partial<Conflict>;
  return (
    <>
      <Fault text={errorMessage(props.error)} />
      {fields.map(({ field, stored, wanted }) => (
        <pre key={field}>{`${field}\n  theirs: ${shown(stored)}\n  yours:  ${shown(wanted)}`}</pre>
      ))}
      {now && (
        <p>
          <button type="button" class="button risky" onClick={() => props.goOn(now)}>
            Overwrite with my values
          </button>
        </p>
      )}
    </>
  );
}
