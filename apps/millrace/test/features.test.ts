import { KafkaError } from '@millrace/protocol';
import { describe, expect, test } from 'vitest';
import { type ChangeOptions, changeFeatures, describeFeatures, newLevels } from '../src/tools/feature-actions.js';
import { featuresTool } from '../src/tools/features.js';
import { fakeIo } from './fake-io.js';
import { brokerWith } from './test-cluster.js';

describe('kafka-features', () => {
  test("describes the features in Kafka's columns", async () => {
    const io = fakeIo();
    const supported = new Map([
      ['metadata.version', { min: 7, max: 33 }],
      ['group.version', { min: 0, max: 1 }],
    ]);
    const features = { supported, finalized: new Map([['metadata.version', { min: 33, max: 33 }]]), finalizedEpoch: 66 };
    await describeFeatures({}, await brokerWith({ responses: { describeFeatures: features } }), io);
    expect(io.printed()).toBe(
      [
        'Feature: group.version                             SupportedMinVersion: 0                SupportedMaxVersion: 1                FinalizedVersionLevel: 0                Epoch: 66',
        'Feature: metadata.version                          SupportedMinVersion: 3.3-IV3          SupportedMaxVersion: 4.4-IV2          FinalizedVersionLevel: 4.4-IV2          Epoch: 66',
        '',
      ].join('\n'),
    );
  });

  test('takes the levels from a release, without zeros in an upgrade', () => {
    expect(Object.fromEntries(newLevels('upgrade', { releaseVersion: '4.0' }, fakeIo()))).toEqual({
      'group.version': 1,
      'kraft.version': 1,
      'metadata.version': 25,
      'transaction.version': 2,
    });
    expect(newLevels('downgrade', { releaseVersion: '4.0' }, fakeIo()).get('share.version')).toBe(0);
  });

  test.each<['upgrade' | 'downgrade', ChangeOptions, string]>([
    ['upgrade', {}, 'You must specify at least one feature to upgrade'],
    ['upgrade', { feature: ['group.version'] }, "Can't parse --feature group.version: expected name=level"],
    ['upgrade', { feature: ['a=1', 'a=2'] }, 'Feature a was specified more than once.'],
    ['downgrade', { releaseVersion: '9' }, "Unknown metadata.version '9'"],
    ['downgrade', { releaseVersion: '4.0', feature: ['a=1'] }, 'Can not specify --release-version together with'],
  ])('refuses %s with %j', (name, options, message) => {
    expect(() => newLevels(name, options, fakeIo())).toThrow(message);
  });

  test('prints a line for each feature, and fails if one did not change', async () => {
    const levels = new Map([
      ['share.version', 0],
      ['transaction.version', 1],
    ]);
    const io = fakeIo();
    const admin = await brokerWith();
    await changeFeatures('downgrade', levels, { unsafe: true, dryRun: true }, admin, io);
    await changeFeatures('disable', new Map([['share.version', 0]]), {}, admin, io);
    expect(admin.calls[0]).toEqual([
      'updateFeatures',
      [
        { feature: 'share.version', level: 0, type: 'unsafe-downgrade' },
        { feature: 'transaction.version', level: 1, type: 'unsafe-downgrade' },
      ],
      { validateOnly: true },
    ]);
    expect(io.printed()).toBe(
      'share.version can be downgraded to 0.\ntransaction.version can be downgraded to 1.\nshare.version was disabled.\n',
    );
    const refused = await brokerWith({ responses: { updateFeatures: new KafkaError(95, 'Invalid update') } });
    const output = fakeIo();
    await expect(changeFeatures('upgrade', levels, {}, refused, output)).rejects.toThrow('2 out of 2 operation(s) failed.');
    expect(output.printed()).toBe(
      'Could not upgrade share.version to 0. Invalid update\nCould not upgrade transaction.version to 1. Invalid update\n',
    );
  });

  test('accepts flags before the action, and names the actions', async () => {
    const io = fakeIo();
    expect(await featuresTool.run(['--bootstrap-server', 'describe:1', 'version-mapping', '--release-version', '4.0'], io)).toBe(0);
    expect(io.printed()).toMatch(/^metadata\.version=25 \(4\.0\)\n/);
    await expect(featuresTool.run(['--bootstrap-server', 'b:1', 'bogus'], io)).rejects.toThrow(
      'millrace: expected describe, upgrade, downgrade, disable, version-mapping or feature-dependencies, got bogus',
    );
    expect(await featuresTool.run(['--help'], io)).toBe(0);
  });
});
