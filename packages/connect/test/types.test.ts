/** `npm run typecheck` fails if a line after `@ts-expect-error` compiles. */
import { memoryFiles } from '@millrace/platform/memory';
import { expect, test } from 'vitest';
import { readWorkerSettings } from '../src/settings/worker-settings.js';

test("refuses a misspelled name of a worker's setting", () => {
  const { settings } = readWorkerSettings('group.id=g', 'worker.properties', {}, { files: memoryFiles(), environment: {} });
  expect(settings.int('session.timeout.ms')).toBe(10_000);
  // @ts-expect-error The name lacks a letter.
  expect(settings.isGiven('sesion.timeout.ms')).toBe(false);
});
