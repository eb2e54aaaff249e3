/** Emits an event on a closed client, and neither awaits it nor closes the client again. Arguments: the broker, the topic, and whether to reach the broker. */
import { MillraceClient } from '../src/index.js';

const [bootstrapServers, topic, kind] = process.argv.slice(2);
const unreachable = { client: { bootstrapServers: '127.0.0.1:1' }, producer: { maxBlockMs: 2_000 } };
// A timer for this deadline that outlives the event would hold the process until the test fails.
const reachable = { client: { bootstrapServers }, producer: { deliveryTimeoutMs: 86_400_000 } };
const client = new MillraceClient(kind === 'unreachable' ? unreachable : reachable);
await client.close();
client.emit(topic, 'late');
