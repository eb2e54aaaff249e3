import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import {
  adminTable,
  brokerQuotas,
  brokerTable,
  checkValue,
  clientMetricsTable,
  consumerTable,
  groupTable,
  ipQuotas,
  parseValue,
  producerTable,
  settingsTable,
  topicTable,
  userAndClientQuotas,
  type Setting,
} from '@millrace/config';

interface Reference {
  name: string;
  type: string;
  default?: string | null;
  required?: boolean;
  validator?: string;
  importance: string;
  update?: string;
  serverSynonyms?: { name: string; times?: number }[];
}

// Extracted from Apache Kafka 4.4.0 by a program.
const reference = JSON.parse(readFileSync(new URL('./kafka-4.4-settings.json', import.meta.url), 'utf8')) as Record<string, Reference[]>;

const tables = {
  broker: brokerTable,
  topic: topicTable,
  group: groupTable,
  clientMetrics: clientMetricsTable,
  producer: producerTable,
  consumer: consumerTable,
  admin: adminTable,
  userAndClientQuota: settingsTable(userAndClientQuotas),
  ipQuota: settingsTable(ipQuotas),
  brokerQuota: settingsTable(brokerQuotas),
};

/** Where Kafka's default can lose records, or hold them up. */
const ownDefaults: Record<string, string> = {
  'broker errors.deadletterqueue.auto.create.topics.enable': 'true',
  'group errors.deadletterqueue.copy.record.enable': 'true',
  'group share.auto.offset.reset': 'earliest',
  'group share.isolation.level': 'read_committed',
  'group share.partition.max.record.locks': '25000',
  'broker group.share.partition.max.record.locks': '25000',
  'broker group.share.max.partition.max.record.locks': '50000',
  'broker default.replication.factor': '3',
  'broker offsets.retention.minutes': '525600',
};

/** Where our default is outside Kafka's range. Each of these includes that range. */
const ownChecks: Record<string, string> = {
  'broker group.share.partition.max.record.locks': '[100,...,50000]',
  'broker group.share.max.partition.max.record.locks': '[2000,...,50000]',
};

describe.each(Object.entries(tables))('the %s table', (kind, table) => {
  const expected = reference[kind] ?? [];

  test('has the settings of Kafka 4.4 and our own', () => {
    const ours = [...table.keys()].filter((name) => !/^(millrace|confluent)\.|^metrics\.(host|port)$/.test(name));
    expect(ours.toSorted()).toEqual(expected.map((setting) => setting.name).toSorted());
  });

  test.each(expected)('declares $name like Kafka', (setting) => {
    const ours = table.get(setting.name);
    expect(ours).toMatchObject({
      type: setting.type,
      importance: setting.importance,
      default: ownDefaults[`${kind} ${setting.name}`] ?? setting.default ?? null,
    });
    expect(ours?.check).toEqual(ownChecks[`${kind} ${setting.name}`] ?? setting.validator);
    expect(ours?.update).toEqual(setting.update);
    expect(ours?.required ?? false).toBe(setting.required ?? false);
    if (setting.serverSynonyms) expect(ours?.serverSynonyms).toEqual(setting.serverSynonyms);
  });

  test('has valid defaults', () => {
    for (const setting of table.values()) {
      const result = parseValue(setting, setting.default);
      expect({ name: setting.name, ...result }).toMatchObject({ ok: true, parsed: { text: setting.default } });
    }
  });

  test('reads a choice in upper case as that choice', () => {
    for (const setting of table.values()) {
      if (setting.type !== 'STRING') continue;
      const choices = /^\[(.*)\]$/.exec(setting.check ?? '')?.[1]?.split(', ') ?? [];
      for (const value of choices.filter((choice) => !choice.startsWith('by_duration:'))) {
        const text = value.toUpperCase();
        expect(parseValue(setting, text)).toEqual({ ok: true, parsed: { value, text } });
      }
    }
  });

  test('describes each setting in a sentence', () => {
    for (const { name, doc } of table.values()) expect(`${name}: ${doc}`).toMatch(/^\S+: [A-Z`'\d].*\.$/);
  });

  test('describes the allowed values when it refuses one', () => {
    for (const setting of table.values()) {
      if (!['BOOLEAN', 'INT', 'SHORT', 'LONG', 'DOUBLE'].includes(setting.type)) continue;
      expect(parseValue(setting, 'many')).toMatchObject({ ok: false, allowed: expect.any(String) as string });
    }
  });
});

const row = (type: Setting['type'], check?: string): Setting => ({
  name: 'x',
  type,
  default: null,
  importance: 'LOW',
  doc: '',
  ...(check === undefined ? {} : { check }),
});

describe('parseValue', () => {
  test.each([
    ['BOOLEAN', 'TRUE', true, 'true'],
    ['INT', ' +0012 ', 12, '12'],
    ['INT', '-2147483648', -2147483648, '-2147483648'],
    ['LONG', '9223372036854775807', 2 ** 63, '9223372036854775807'],
    ['DOUBLE', '1e9', 1e9, '1.0E9'],
    ['DOUBLE', '1', 1, '1.0'],
    ['DOUBLE', '.5', 0.5, '0.5'],
    ['LIST', ' a , b,c ', ['a', 'b', 'c'], 'a,b,c'],
    ['LIST', '', [], ''],
    ['STRING', '  text ', 'text', 'text'],
  ] as const)('%s %j', (type, text, value, printed) => {
    expect(parseValue(row(type), text)).toEqual({ ok: true, parsed: { value, text: printed } });
  });

  test.each([
    ['BOOLEAN', 'yes', 'Expected value to be either true or false'],
    ['INT', '2147483648', 'Not a number of type INT'],
    ['INT', '1.0', 'Not a number of type INT'],
    ['INT', '', 'Not a number of type INT'],
    ['SHORT', '32768', 'Not a number of type SHORT'],
    ['LONG', '9223372036854775808', 'Not a number of type LONG'],
    ['LONG', '1'.repeat(5000), 'Not a number of type LONG'],
    ['DOUBLE', 'half', 'Not a number of type DOUBLE'],
  ] as const)('refuses %s %j', (type, text, reason) => {
    expect(parseValue(row(type), text)).toMatchObject({ ok: false, reason });
  });
});

describe('checkValue', () => {
  test.each([
    ['[1,...,9] or -1', 9, null],
    ['[1,...,9] or -1', -1, null],
    ['[1,...,9] or -1', 0, 'Value must be at least 1'],
    ['[0,...,0.5]', 0.6, 'Value must be no more than 0.5'],
    ['[-131072,...,22]', -131073, 'Value must be at least -131072'],
    ['[compact, delete]', ['compact', 'delete'], null],
    ['[compact, delete]', ['compact', 'x'], 'String must be one of: compact, delete'],
    ['(case insensitive) [FULL, INCREMENTAL]', 'full', null],
    ['(case insensitive) [FULL, INCREMENTAL]', 'half', 'String must be one of (case insensitive): FULL, INCREMENTAL'],
    ['[latest, earliest, by_duration:PnDTnHnMn.nS]', 'by_duration:PT1H', null],
    ['[latest, earliest, by_duration:PnDTnHnMn.nS]', 'by_duration:1h', 'String must be one of: latest, earliest, by_duration:PnDTnHnMn.nS'],
    ['non-empty string', '', 'String must be non-empty'],
    ['[partitionId]:[brokerId],[partitionId]:[brokerId],...', ['0:1', '1:2'], null],
    ['[partitionId]:[brokerId],[partitionId]:[brokerId],...', ['*'], null],
    ['[partitionId]:[brokerId],[partitionId]:[brokerId],...', ['0'], 'Value must be * or a list of partition:broker pairs'],
  ])('%s of %j', (check, value, expected) => {
    expect(checkValue(check, value)).toBe(expected);
  });
});
