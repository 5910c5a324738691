import type {
  RelayCommand,
  RelayedCall,
  RelayHello,
  RelayReply,
} from '../../../common/schema/http/executorRelay.ts';

/** The relay's connection to the operator. */
export interface OperatorLink {
  /**
   * Forwards a call of an executor and returns the operator's response; undefined while the
   * operator is unavailable.
   */
  call(call: RelayedCall): Promise<RelayReply | undefined>;
  /**
   * Opens the agent's stream. Resolves when the stream has ended or could not be opened, and
   * returns the reason.
   */
  follow(
    hello: RelayHello,
    onCommand: (command: RelayCommand) => void,
    signal: AbortSignal,
  ): Promise<string>;
}
