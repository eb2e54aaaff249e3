import { nodePlatform } from '@millrace/platform';
import { expect, test } from 'vitest';
import { scramRecord } from '../src/tools/storage/scram-records.js';

const { random } = nodePlatform();

test('creates the credential of --add-scram', async () => {
  const salt = 'MWx2NHBkbnc0ZndxN25vdGN4bTB5eTFrN3E=';
  const { record } = await scramRecord(`SCRAM-SHA-256=[name=alice,salt="${salt}",password=alice-secret]`, random);
  expect(record).toMatchObject({ name: 'alice', mechanism: 1, iterations: 4096 });
  const salted = 'fDp30fsN6ESREyapHHoyphl5eiIHACmZ8io5hydQ4Os=';
  const same = await scramRecord(`SCRAM-SHA-256=[name=alice,salt=${salt},saltedpassword=${salted}]`, random);
  expect(same.record).toEqual(record);
  const other = await scramRecord('SCRAM-SHA-512=[name=alice,password=alice-secret,iterations=8192]', random);
  expect(other.record).toMatchObject({ mechanism: 2, iterations: 8192 });
});

test.each([
  ['SCRAM-SHA-256', '--add-scram: expected SCRAM-SHA-256=[name=…,password=…]'],
  ['PLAIN=[name=a,password=b]', 'The add-scram mechanism PLAIN is not supported.'],
  ['SCRAM-SHA-256=[password=fish]', "You must supply 'name' to add-scram"],
  ['SCRAM-SHA-256=[name=a]', "You must supply one of 'password' or 'saltedpassword' to add-scram"],
  ['SCRAM-SHA-256=[name=a,saltedpassword=fish]', "You must supply 'salt' with 'saltedpassword' to add-scram"],
  ['SCRAM-SHA-256=[name=a,password=sword,fish]', 'A password cannot contain a comma'],
  ['SCRAM-SHA-256=[name=a,password=b,iterations=1]', "The 'iterations' value must be >= 4096 for add-scram using SCRAM-SHA-256"],
  ['SCRAM-SHA-256=[name=a,password=b,iterations=99999]', "The 'iterations' value must be <= 16384 for add-scram using SCRAM-SHA-256"],
  ['SCRAM-SHA-256=[name=a,password=b,color=red]', 'Unknown SCRAM configurations: color'],
])('refuses %s without showing a password', async (text, message) => {
  const failed = scramRecord(text, random);
  await expect(failed).rejects.toThrow(message);
  await expect(failed).rejects.not.toThrow('fish');
});
