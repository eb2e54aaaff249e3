/**
 * A vitest reporter for scripts/testing/test.mjs. It prints each failure when it happens, and writes each result at once into the file
 * MILLRACE_TEST_RESULTS, one JSON object a line, so that a run that is stopped still counts what ran. Vitest's JSON reporter writes
 * only at the end, and leaves out why a test was skipped, from which CI learns that a program is missing.
 */
import { appendFileSync } from 'node:fs';

const progressEveryMs = 15_000;

export default class ResultsReporter {
  #passed = 0;
  #failed = 0;
  #files = 0;
  #allFiles = 0;
  #printedMs = performance.now();

  onTestRunStart(specifications) {
    this.#allFiles = specifications.length;
  }

  onTestModuleStart(module) {
    write({ file: module.relativeModuleId, isRunning: true });
  }

  onTestCaseReady(test) {
    write({ file: test.module.relativeModuleId, isRunning: true, test: test.fullName });
  }

  onTestCaseResult(test) {
    const { state, errors, note } = test.result();
    if (state === 'failed') return this.#fail(`${test.module.relativeModuleId} > ${test.fullName}`, errors);
    if (test.options.retry)
      return this.#fail(`${test.module.relativeModuleId} > ${test.fullName}`, [
        { message: 'a test must not have `retry`, which hides a rare bug' },
      ]);
    if (state === 'passed') this.#passed++;
    write(state === 'passed' ? { passed: 1 } : { skipped: `${test.module.relativeModuleId} > ${test.fullName}`, reason: note ?? '' });
  }

  /** Failed hooks have no failed test of their own. */
  onTestSuiteResult(suite) {
    if (suite.errors().length > 0) this.#fail(`${suite.module.relativeModuleId} > ${suite.fullName}`, suite.errors());
  }

  onTestModuleEnd(module) {
    if (module.errors().length > 0) this.#fail(module.relativeModuleId, module.errors());
    const { setupDuration, collectDuration, duration } = module.diagnostic();
    write({ file: module.relativeModuleId, isRunning: false, durationMs: setupDuration + collectDuration + duration });
    this.#files++;
    if (performance.now() - this.#printedMs < progressEveryMs) return;
    this.#printedMs = performance.now();
    console.log(`${this.#files} of ${this.#allFiles} files done: ${this.#passed} tests passed, ${this.#failed} failed`);
  }

  onUserConsoleLog({ content }) {
    process.stdout.write(content);
  }

  onTestRunEnd(modules, unhandledErrors) {
    // A test without a result lost its process.
    for (const module of modules) {
      for (const test of module.children.allTests()) {
        if (test.result().state === 'pending')
          this.#fail(`${module.relativeModuleId} > ${test.fullName}`, [{ message: 'it did not finish' }]);
      }
    }
    for (const error of unhandledErrors) this.#fail('error outside of any test', [error]);
  }

  #fail(name, errors = []) {
    this.#failed++;
    const message = errors.map(describe).join('\n') || 'failed without an error';
    console.log(`FAILED ${name}\n${indent(message)}`);
    write({ failed: name, message });
  }
}

function describe(error) {
  const place = error.stacks?.[0];
  const lines = [error.message ?? String(error)];
  if (error.diff) lines.push(error.diff);
  if (place) lines.push(`at ${place.file}:${place.line}:${place.column}`);
  else if (error.stack) lines.push(error.stack.split('\n').slice(1, 6).join('\n'));
  return lines.join('\n');
}

function indent(text) {
  return text.replace(/^/gm, '    ');
}

function write(result) {
  const file = process.env['MILLRACE_TEST_RESULTS'];
  if (file !== undefined) appendFileSync(file, `${JSON.stringify(result)}\n`);
}
