import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';

// The script belongs to no package.
const { isOrphan } = await import(/* @vite-ignore */ join(import.meta.dirname, '../../scripts/packaging/tarballs.mjs'));

test('packing leaves out the compiler output of deleted sources, and keeps the chunks of a bundler', () => {
  const source = mkdtempSync(join(tmpdir(), 'millrace-orphans-'));
  onTestFinished(() => rmSync(source, { recursive: true }));
  const outputs = (stem) => ['js', 'js.map', 'd.ts', 'd.ts.map'].map((extension) => `dist/${stem}.${extension}`);
  const orphans = [...outputs('deleted'), ...outputs('run/deleted')];
  const files = ['src/run/kept.ts', 'src/page.tsx', ...outputs('run/kept'), ...outputs('page'), 'dist/chunk-A.js', ...orphans];
  for (const file of files) {
    mkdirSync(dirname(join(source, file)), { recursive: true });
    writeFileSync(join(source, file), '');
  }
  expect(files.filter((file) => isOrphan(source, join(source, file)))).toEqual(orphans);
});
