/**
 * SaslHandshake and SaslAuthenticate of clients that cannot log in, because the listener has no logins or they have logged in already.
 * `network/sasl-gate.ts` handles those of a login.
 */
import { ErrorCode } from '@millrace/protocol';
import { saslAuthenticateRequest, saslAuthenticateResponse } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeRequest, saslHandshakeResponse } from '@millrace/protocol/messages/sasl-handshake';
import { type AnyHandler, handler } from './handler.js';

export const saslHandshake: AnyHandler = handler({
  request: saslHandshakeRequest,
  response: saslHandshakeResponse,
  next: 'after-response',
  handle: () => ({ errorCode: ErrorCode.ILLEGAL_SASL_STATE, mechanisms: [] }),
});

export const saslAuthenticate: AnyHandler = handler({
  request: saslAuthenticateRequest,
  response: saslAuthenticateResponse,
  next: 'after-response',
  handle: () => ({
    errorCode: ErrorCode.ILLEGAL_SASL_STATE,
    errorMessage: 'SaslAuthenticate request received after successful authentication',
    authBytes: new Uint8Array(0),
  }),
});
