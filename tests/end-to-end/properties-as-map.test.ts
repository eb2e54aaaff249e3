import { runInNewContext } from 'node:vm';
import { startBroker, startCluster } from '@millrace/broker';
import { Admin } from '@millrace/admin';
import { startRegistry } from '@millrace/schema-registry';
import { expect, test } from 'vitest';
import { freePort } from '../processes/free-port.js';

test("a broker takes its properties as a Map, also one from Jest's sandbox", async () => {
  const broker = await startBroker({ logLevel: 'silent', properties: runInNewContext("new Map([['num.partitions', 3]])") });
  const admin = new Admin({ bootstrapServers: broker.bootstrapServers });
  expect(await admin.createTopics([{ topic: 't' }])).toMatchObject([{ partitions: 3 }]);
  await admin.close();
  await broker.stop();
});

test('the entries of a Map are checked like the members of an object', async () => {
  await expect(startBroker({ properties: new Map([[7, 'x']]) })).rejects.toThrow('7 in properties: expected a string as the name');
  await expect(startCluster({ properties: new Map([['log.dirs', '/data']]) })).rejects.toThrow('log.dirs: startCluster keeps its data');
  await expect(startCluster({ nodeProperties: new Map([[9, {}]]) })).rejects.toThrow('has settings for node 9');
  const properties = new Map([['kafkastore.timeout.ms', 'soon']]);
  await expect(startRegistry({ bootstrapServers: `127.0.0.1:${await freePort()}`, properties })).rejects.toThrow('kafkastore.timeout.ms');
});
