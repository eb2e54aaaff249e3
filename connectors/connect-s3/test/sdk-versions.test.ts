/** Later releases of the AWS SDK need Node.js 22, and its packages depend on each other by ranges. So the package with the S3 client pins all. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (path: string) => JSON.parse(readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8'));
/** `@smithy/types` has no code that depends on Node.js. */
const isOfSdk = (name: string): boolean => /^@(?:aws|aws-sdk|smithy)\//.test(name) && name !== '@smithy/types';

test('the package with the S3 client pins every package of the SDK', () => {
  const { packages } = read('package-lock.json');
  const versions = new Map([['@aws-sdk/client-s3', '']]);
  for (const name of versions.keys()) {
    const { version, dependencies = {} } = packages[`node_modules/${name}`];
    versions.set(name, version);
    for (const other of Object.keys(dependencies)) if (isOfSdk(other) && !versions.has(other)) versions.set(other, '');
  }
  expect(read('packages/remote-storage-s3/package.json').dependencies).toMatchObject(Object.fromEntries(versions));
});
