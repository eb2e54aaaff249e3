/** The compiler checks this file with `exactOptionalPropertyTypes`. */
import { adminOptionTable } from '@millrace/admin/internal';
import { consumerOptionTable, shareConsumerOptionTable } from '@millrace/consumer/internal';
import { producerOptionTable } from '@millrace/producer/internal';
import { expect, expectTypeOf, test } from 'vitest';
import * as client from '../src/index.js';

test('the bytes of a record take an encoding, and any Uint8Array can stand for them', () => {
  const texts = ({ key, value, headers }: client.ConsumerRecord) => [
    key?.toString('hex'),
    value?.toString('base64'),
    headers[0]?.value?.toString('utf8'),
  ];
  expectTypeOf(texts).returns.toEqualTypeOf<(string | undefined)[]>();
  expectTypeOf<Uint8Array>().toExtend<client.ConsumerRecord['value']>();
  expectTypeOf<Buffer>().toExtend<client.ConsumerRecord['value']>();
});

test('an option can come from a variable that is not set', async () => {
  const unset = process.env['A_VARIABLE_THAT_IS_NOT_SET'];
  const kafka = new client.Kafka({
    bootstrapServers: 'broker:9092',
    clientId: unset,
    securityProtocol: 'SSL',
    ssl: { truststoreLocation: unset },
  });
  const allUnset = (table: object): object =>
    Object.fromEntries(
      Object.keys(table)
        .filter((name) => name !== 'bootstrapServers')
        .map((name) => [name, undefined]),
    );
  const clients = [
    kafka.consumer({ ...allUnset(consumerOptionTable), groupId: 'g', groupInstanceId: unset }),
    kafka.shareConsumer({ ...allUnset(shareConsumerOptionTable), groupId: 'g', clientRack: unset }),
    kafka.producer({ ...allUnset(producerOptionTable), transactionalId: unset }),
    kafka.admin(allUnset(adminOptionTable)),
  ];
  for (const one of clients) await expect(one.close()).resolves.toBeUndefined();
});
