/** A small program of 0.3 whose result the comparison of behaviour has found changed. It expects the result of 0.3. */
import { expect, test } from 'vitest';
import { avroDeserializer, avroSerializer, SchemaRegistryClient } from '@millrace/serde';
import { startBroker } from '@millrace/broker';
import { startRegistry } from '@millrace/schema-registry';

test('an Avro serializer with useLatestVersion drops a field that the latest version has removed', async ({ onTestFinished }) => {
  const broker = await startBroker({ logLevel: 'silent' });
  onTestFinished(() => broker.stop());
  const properties = { 'kafkastore.timeout.ms': '60000', 'millrace.log.level': 'silent' };
  const running = await startRegistry({ bootstrapServers: broker.bootstrapServers, properties });
  onTestFinished(() => running.stop());
  const registry = new SchemaRegistryClient({ urls: running.url });
  const rowWith = (...fields) => JSON.stringify({ type: 'record', name: 'Row', fields: [{ name: 'id', type: 'int' }, ...fields] });
  const schema = rowWith({ name: 'note', type: 'string', default: '' });
  await registry.register('rows-value', { schemaType: 'AVRO', schema });
  await registry.register('rows-value', { schemaType: 'AVRO', schema: rowWith() });
  const bytes = await avroSerializer({ registry, schema, useLatestVersion: true }).serialize('rows', { id: 1, note: 'old' }, []);
  expect(await avroDeserializer({ registry }).deserialize('rows', bytes, [])).toEqual({ id: 1 });
});
