/** SaslHandshake on a listener without logins, or after the login. `network/sasl-gate.ts` handles that of a login. */
import { ErrorCode } from '@millrace/protocol/internal';
import { saslHandshakeApi } from '@millrace/protocol/messages/sasl-handshake';
import { everybody } from '../access/guard.js';
import { type NodeHandler, nodeHandler } from './handler.js';

export const saslHandshake: NodeHandler = nodeHandler(saslHandshakeApi, {
  permission: everybody,
  handle: () => ({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }),
});
