const { SchemaRegistry, SchemaType } = require('@kafkajs/confluent-schema-registry');
const { Kafka, CompressionCodecs, CompressionTypes, logLevel } = require('kafkajs');

CompressionCodecs[CompressionTypes.Snappy] = require('kafkajs-snappy');

async function main([broker, host]) {
  const registry = new SchemaRegistry({ host });
  const schema = JSON.stringify({ type: 'record', name: 'Order', namespace: 'shop', fields: [{ name: 'item', type: 'string' }] });
  const { id } = await registry.register({ type: SchemaType.AVRO, schema });
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer(), kafka.consumer({ groupId: 'schemas' })];
  await producer.connect();
  await producer.send({
    topic: 'encoded',
    compression: CompressionTypes.Snappy,
    messages: [{ value: await registry.encode(id, { item: 'lamp' }) }],
  });
  await consumer.subscribe({ topic: 'encoded', fromBeginning: true });
  const { value } = await new Promise((resolve) => void consumer.run({ eachMessage: async ({ message }) => resolve(message) }));
  console.log(JSON.stringify(await registry.decode(value)));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
}

void main(process.argv.slice(2));
