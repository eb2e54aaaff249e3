/** SaslAuthenticate on a listener without logins, or after the login. `network/sasl-gate.ts` handles that of a login. */
import { ErrorCode } from '@millrace/protocol/internal';
import { saslAuthenticateApi } from '@millrace/protocol/messages/sasl-authenticate';
import { everybody } from '../access/guard.js';
import { type NodeHandler, nodeHandler } from './handler.js';

export const saslAuthenticate: NodeHandler = nodeHandler(saslAuthenticateApi, {
  permission: everybody,
  handle: () => ({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
    errorMessage: 'SaslAuthenticate request received after successful authentication',
    authBytes: new Uint8Array(0),
  }),
});
