/** When a broker repeats a request that it forwards to the controller, and when it stops. */
import { Simulation } from '@millrace/platform/simulated';
import { ErrorCode } from '@millrace/protocol';
import { expect, test } from 'vitest';
import { ControllerChannel } from '../src/metadata/controller-channel.js';

test.each([
  ['its timeout', () => {}, 10],
  ['the client has disconnected', ({ connection }) => (connection.isClosed = true), 4],
  ['the channel is closed', ({ channel }) => channel.close(), 4],
])('gives up after %s', async (_, interrupt, expected) => {
  const simulation = new Simulation(1);
  let attempts = 0;
  const peers = {
    endpoint() {
      attempts++;
      return null;
    },
  };
  const options = { nodeId: 1, ownRequests: [], requestTimeoutMs: 1_900, socketTimeoutMs: 950, retryBackoffMs: 100, sasl: null };
  const channel = new ControllerChannel(simulation.node('broker').platform, { leaderId: -1 }, peers, null, null, null, options);
  const connection = { isClosed: false };
  simulation.after(250, () => interrupt({ channel, connection }));
  const outcome = channel.forward({}, {}, { apiVersion: 0, connection }).catch((error) => error.code);
  await simulation.complete(new Promise((resolve) => simulation.after(2_000, resolve)));
  expect([await outcome, attempts]).toEqual([ErrorCode.NOT_CONTROLLER, expected]);
});

test.each([
  ['is repeated if the node has just lost the lead of the quorum', ErrorCode.NOT_LEADER_OR_FOLLOWER, ErrorCode.NONE, 2],
  ['is not repeated if the leader refuses it', ErrorCode.DUPLICATE_VOTER, ErrorCode.DUPLICATE_VOTER, 1],
])('a change of the voters %s', async (_, firstCode, expectedCode, expectedAttempts) => {
  const simulation = new Simulation(1);
  let attempts = 0;
  const quorum = { changeVoters: () => Promise.resolve({ errorCode: attempts++ === 0 ? firstCode : ErrorCode.NONE, errorMessage: null }) };
  const options = { nodeId: 1, ownRequests: [], requestTimeoutMs: 1_900, socketTimeoutMs: 950, retryBackoffMs: 100, sasl: null };
  const channel = new ControllerChannel(simulation.node('broker').platform, quorum, null, { isActive: true }, null, null, options);
  const response = channel.forward({ voterChange: () => ({}) }, {}, { apiVersion: 0, connection: { isClosed: false } });
  await simulation.complete(new Promise((resolve) => simulation.after(2_000, resolve)));
  expect([(await response).errorCode, attempts]).toEqual([expectedCode, expectedAttempts]);
});
