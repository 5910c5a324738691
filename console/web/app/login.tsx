import { useState } from 'preact/hooks';
import { errorMessage } from '../../../common/model/errorMessage.ts';
import { logIn, loginFault } from '../data/api.ts';
import { Fault } from '../parts/states.tsx';

const TOKEN_COMMAND = 'kubectl create token NAME --namespace NAMESPACE --duration 8h';

/**
 * Login form that asks for a token. `isReturn` means that the session has ended and the page is
 * hidden until the next login.
 */
export function Login({ isReturn = false }: { readonly isReturn?: boolean }) {
  const [token, setToken] = useState('');
  const [refusal, setRefusal] = useState('');
  const fault = refusal === '' ? loginFault.value : refusal;
  const [isBusy, setBusy] = useState(false);
  const send = async (event: Event): Promise<void> => {
    event.preventDefault();
    setBusy(true);
    try {
      await logIn({ token: token.trim() });
    } catch (error) {
      setRefusal(errorMessage(error));
      setBusy(false);
    }
  };
  return (
    <div class="login">
      <form onSubmit={(event) => void send(event)}>
        <h1>{isReturn ? 'Log in again' : 'Mezzo'}</h1>
        <p class="muted">
          {isReturn
            ? 'Your token has expired, or the console was restarted. Nothing on the page is lost.'
            : 'You have the same permissions here as with kubectl.'}
        </p>
        <label>
          Token for the API server
          <input
            class="field mono"
            type="password"
            autocomplete="off"
            spellcheck={false}
            required
            autofocus
            value={token}
            onInput={({ currentTarget }) => setToken(currentTarget.value)}
          />
        </label>
        <Fault text={fault} />
        <button type="submit" class="button main" disabled={isBusy || token.trim() === ''}>
          Log in
        </button>
        <details>
          <summary>Where do I get one?</summary>
          <p>
            From <code>users[].user.token</code> of your kubeconfig. If that has <code>exec</code>{' '}
            instead, run its command and paste what it prints. If it has a certificate, create a
            token of a service account with the permissions you need:
          </p>
          <pre>{TOKEN_COMMAND}</pre>
        </details>
      </form>
    </div>
  );
}
