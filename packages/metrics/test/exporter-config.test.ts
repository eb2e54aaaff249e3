import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { defaultRules } from '../src/default-rules.js';
import { readExporterConfig } from '../src/index.js';

test.each([
  ['rules: [', 'Flow sequence in block collection must be sufficiently indented'],
  ['- a', 'the file: expected keys with values'],
  ['rules: all', 'rules: expected a list'],
  ['lowercaseOutputName: maybe', 'lowercaseOutputName: expected true or false'],
  ['includeObjectNames: [kafka]', 'includeObjectNames[0]: kafka: expected domain:key=value'],
  ['hostPort: localhost:9999', 'hostPort: the metrics of another process cannot be read'],
  ['httpServer: { authentication: { basic: { username: a } } }', 'httpServer.authentication is not supported'],
  ['rules: [{ name: a }]', 'rules[0] has name, but no pattern'],
  ['rules: [{ pattern: a, help: b }]', 'rules[0] has labels or help, but no name'],
  ['rules: [{ pattern: "a(b" }]', 'rules[0].pattern: missing closing )'],
  ['rules: [{ pattern: "(?=a)b" }]', 'rules[0].pattern: the lookahead (?=…) is not supported'],
  ['rules: [{ pattern: "a++" }]', 'rules[0].pattern: the possessive quantifier ++ is not supported'],
  ['rules: [{ pattern: "(.)", name: a$2 }]', 'rules[0].name: a$2: the pattern has no group $2. Write \\$ for a dollar sign'],
  ['rules: [{ pattern: "(.)", name: a, labels: { b: $ } }]', 'rules[0].labels.b: $: the pattern has no group $'],
])('refuses %s', (text, message) => {
  expect(() => readExporterConfig(text)).toThrow(message);
});

test('reads an empty file as a rule for everything', () => {
  expect(readExporterConfig('').rules).toHaveLength(1);
  expect(readExporterConfig('rules: []').rules).toHaveLength(0);
});

test('matches in linear time', () => {
  const [rule] = readExporterConfig('rules: [{ pattern: "(a+)+b, (.+)=(.+), (.+)=(.+), (.+)=(.+)<" }]').rules;
  // A backtracking engine would not end in this century.
  expect(rule!.pattern!.match(`${'a'.repeat(5_000)}${', a=a'.repeat(1_000)}`)).toBeNull();
});

test('docs/monitoring has the rules of metrics.port', () => {
  expect(defaultRules).toBe(readFileSync(new URL('../../../docs/monitoring/jmx-exporter.yml', import.meta.url), 'utf8'));
  expect(readExporterConfig(defaultRules).rules).toHaveLength(defaultRules.match(/- pattern:/g)!.length);
});
