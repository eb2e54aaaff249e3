/** Installs the producer and the consumer alone from their tarballs, as users do. fresh-clone.long.test.ts tries all other packaging. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readdirSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { startBroker } from '@millrace/broker';
import { INSTALLATION_MS } from './tarballs/installation.js';
import { Project, tarballOf } from './tarballs/project.js';

const codecs = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

const programs = {
  producer: `
    import { Producer } from '@millrace/producer';
    for (const compression of ${JSON.stringify(codecs)}) {
      const producer = new Producer({ bootstrapServers: process.argv[2], compression, logLevel: 'silent' });
      const { offset } = await producer.send({ topic: 'codecs', partition: 0, value: compression.repeat(500) });
      console.log(String(offset));
      await producer.close();
    }`,
  consumer: `
    import { Consumer } from '@millrace/consumer';
    const consumer = new Consumer({ bootstrapServers: process.argv[2], groupId: 'g', autoOffsetReset: 'earliest', logLevel: 'silent' });
    consumer.subscribe('codecs');
    for await (const { offset, valueText } of consumer) {
      console.log(valueText.slice(0, valueText.length / 500));
      if (offset === ${codecs.length - 1}) break;
    }
    await consumer.close();`,
};

test('the producer and the consumer each install alone, and exchange records with every codec', { timeout: INSTALLATION_MS }, async () => {
  const home = mkdtempSync(join(tmpdir(), 'millrace-single-'));
  onTestFinished(() => rm(home, { recursive: true, force: true }));
  const packed = join(home, 'packed');
  // Another build would rewrite the files that the tests beside this one are loading.
  const options = { repository: null, isBuilt: true, names: ['@millrace/producer', '@millrace/consumer'] };
  const script = `import('./scripts/tarballs.mjs').then(({ pack }) => pack(...${JSON.stringify([packed, options])}))`;
  await promisify(execFile)(process.execPath, ['-e', script], { cwd: join(import.meta.dirname, '../..') });
  await using broker = await startBroker({ logLevel: 'silent' });
  const outputs: string[] = [];
  for (const [name, program] of Object.entries(programs)) {
    const project = new Project(home, name);
    await project.install({ dependencies: { [`@millrace/${name}`]: project.vendor(tarballOf(packed, `millrace-${name}`)) } });
    expect(readdirSync(join(project.directory, 'node_modules/@millrace'))).toEqual([name]);
    project.write('main.mjs', program);
    outputs.push(await project.node('main.mjs', broker.bootstrapServers));
  }
  expect(outputs).toEqual(['0\n1\n2\n3\n4\n', `${codecs.join('\n')}\n`]);
});
