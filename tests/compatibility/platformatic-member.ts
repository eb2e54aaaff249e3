/** A member of a group with @platformatic/kafka. Each error of the client fails the test, until the member has left. */
import type { Consumer, Message } from '@platformatic/kafka';
import { expect } from 'vitest';
import type { Member } from './group-of-three.js';

export type BufferMessage = Message<Buffer, Buffer, Buffer, Buffer>;
export type BufferConsumer = Consumer<Buffer, Buffer, Buffer, Buffer>;

export interface PlatformaticMember extends Member {
  expectNoErrors(): void;
}

export async function startMember(
  consumer: BufferConsumer,
  topic: string,
  onMessage: (message: BufferMessage) => void,
): Promise<PlatformaticMember> {
  const errors: unknown[] = [];
  const expectNoErrors = (): void => expect(errors).toEqual([]);
  consumer.on('error', (error) => errors.push(error));
  const stream = await consumer.consume({ topics: [topic], mode: 'committed', fallbackMode: 'earliest' });
  const readAll = async (): Promise<void> => {
    for await (const message of stream) onMessage(message);
  };
  const reading = readAll().catch((error) => errors.push(error));
  return {
    expectNoErrors,
    async leave() {
      await stream.close();
      await reading;
      // `close` alone does not cancel a rejoin. It closes the socket under it, and the client reports that as "Connection closed".
      // oxlint-disable-next-line typescript/await-thenable -- it returns a promise, although its first overload says otherwise
      await consumer.leaveGroup(true);
      expectNoErrors();
      await consumer.close(true);
    },
    kill() {
      stream.destroy();
      consumer.close(true).catch(() => {});
    },
  };
}
