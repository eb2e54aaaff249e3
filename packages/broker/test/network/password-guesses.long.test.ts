/** Attackers guess passwords in a simulation, each guess on a new connection. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { requestFrame } from '@millrace/network-client';
import { saslAuthenticateRequest } from '@millrace/protocol/messages/sasl-authenticate';
import { saslHandshakeRequest } from '@millrace/protocol/messages/sasl-handshake';
import { Simulation } from '@millrace/platform/simulated';
import { expect, test } from 'vitest';
import { createTopics, metadata } from '../apis.js';
import { Story } from '../story.js';
import { byForm } from '@millrace/tests/settings/seeds.js';

const GUESSES = byForm({ short: 3000, full: 300_000 });
const AT_ONCE = 500;
/** The simulation keeps the last 20,000 lines of the log. */
const MAX_GROWTH_BYTES = 32 * 2 ** 20;
const properties = {
  'listener.security.protocol.map': 'PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN',
  'sasl.mechanism.inter.broker.protocol': 'PLAIN',
  'listener.name.plaintext.plain.sasl.jaas.config': 'PlainLoginModule required username="alice" password="secret" user_alice="secret";',
};
const handshake = requestFrame(saslHandshakeRequest, { mechanism: 'PLAIN' }, 1, 1, 'attacker');
const topics = [{ name: 'got-in', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }];
const intrusion = requestFrame(createTopics.request, { topics, timeoutMs: 1000 }, 5, 3, 'attacker');

test('lets no guess in, serves others meanwhile, and keeps nothing of the guesses', { timeout: 600_000 + GUESSES }, async () => {
  const simulation = new Simulation(1);
  const story = new Story(simulation, properties);
  await simulation.complete(story.start());
  const bytesBefore = heapBytes();
  for (let first = 0; first < GUESSES; first += AT_ONCE) {
    const guesses = Promise.all(Array.from({ length: AT_ONCE }, (_, index) => guess(story, `secret${first + index}`)));
    expect(await simulation.complete(topicNames(story))).toEqual([]);
    await simulation.complete(guesses);
  }
  expect(await simulation.complete(topicNames(story))).toEqual([]);
  // The broker keeps a refused connection for another second.
  await simulation.complete(story.wait(2000));
  expect(heapBytes() - bytesBefore).toBeLessThan(MAX_GROWTH_BYTES);
  // The same bytes with the right password do create the topic.
  await simulation.complete(guess(story, 'secret'));
  expect(await simulation.complete(topicNames(story))).toEqual(['got-in']);
  await simulation.complete(story.stop());
});

/** Sends a login and a request together. Resolves when the broker closes the connection. */
async function guess(story: Story, password: string): Promise<void> {
  const socket = await story.rawConnection();
  const login = requestFrame(saslAuthenticateRequest, { authBytes: Buffer.from(`\0alice\0${password}`) }, 2, 2, 'attacker');
  await new Promise<unknown>((resolve) => {
    socket.start({ onBytes: () => {}, onDrain: () => {}, onClose: resolve });
    socket.write(new Uint8Array(Buffer.concat([...handshake, ...login, ...intrusion])));
  });
}

async function topicNames(story: Story): Promise<(string | null)[]> {
  const connection = await story.logIn({ mechanism: 'PLAIN', username: 'alice', password: 'secret' });
  const response = await connection.send(metadata, { topics: null });
  connection.close();
  return response.topics.map(({ name }) => name);
}

function heapBytes(): number {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  return process.memoryUsage().heapUsed;
}
