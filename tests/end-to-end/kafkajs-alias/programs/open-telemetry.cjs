// @boundaries-ignore The test installs it into its own project.
const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs');
// @boundaries-ignore The test installs it into its own project.
const { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } = require('@opentelemetry/sdk-trace-node');

const exporter = new InMemorySpanExporter();
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
new KafkaJsInstrumentation().enable();

const { Kafka, logLevel } = require('kafkajs');

async function main([broker]) {
  const kafka = new Kafka({ brokers: [broker], logLevel: logLevel.NOTHING });
  const [producer, consumer] = [kafka.producer({ transactionalId: 'traced' }), kafka.consumer({ groupId: 'traced' })];
  await producer.connect();
  await producer.send({ topic: 'traced', messages: [{ value: 'first' }] });
  const transaction = await producer.transaction();
  await transaction.send({ topic: 'traced', messages: [{ value: 'last' }] });
  await transaction.commit();
  await consumer.subscribe({ topic: 'traced', fromBeginning: true });
  await new Promise((resolve) => void consumer.run({ eachMessage: async ({ message }) => String(message.value) === 'last' && resolve() }));
  await Promise.all([producer.disconnect(), consumer.disconnect()]);
  const spans = exporter.getFinishedSpans();
  const nameOf = (context) => spans.find((span) => span.spanContext().spanId === context?.spanId)?.name;
  const found = spans.map(({ name, parentSpanContext }) => ({ name, parent: nameOf(parentSpanContext) }));
  console.log(JSON.stringify(found.toSorted((one, other) => one.name.localeCompare(other.name))));
}

void main(process.argv.slice(2));
