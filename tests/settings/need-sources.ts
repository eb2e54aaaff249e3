/** These long tests cannot use the built packages: they replace a module, or load one package both by its name and from its sources. */
export const needSources: string[] = [
  'apps/console/test/api-apache.long.test.ts',
  'apps/millrace/test/can-stop.long.test.ts',
  'apps/millrace/test/can-stop-entrances.long.test.ts',
  'apps/millrace/test/doctor-advice.long.test.ts',
  'apps/millrace/test/lockout-entrances.long.test.ts',
  'apps/millrace/test/mistakes.long.test.ts',
  'apps/millrace/test/round-trips.long.test.ts',
  'packages/protocol/test/mutated-frames.long.test.ts',
  'packages/protocol/test/records-mutated.long.test.ts',
  'packages/protocol/test/reference-codecs.long.test.ts',
  'tests/compatibility/our-streams-group.long.test.ts',
  'tests/end-to-end/http-settings.long.test.ts',
];
