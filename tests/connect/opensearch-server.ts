/** An OpenSearch server in a temporary directory, on loopback. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { quickJavac, quickJvm } from '../compatibility/foreign-programs.js';
import { freePort } from '../processes/free-port.js';
import { KillableProcess } from './killable-process.js';

export async function startOpenSearch(classPath: string) {
  const directory = mkdtempSync(join(tmpdir(), 'millrace-opensearch-'));
  const source = join(import.meta.dirname, 'OpenSearchNode.java');
  await promisify(execFile)('javac', [...quickJavac, '-proc:none', '-cp', classPath, '-d', directory, source]);
  const port = String(await freePort());
  const url = `http://127.0.0.1:${port}`;
  const flags = ['-Xmx768m', ...quickJvm, '-cp', `${directory}:${classPath}`];
  const server = new KillableProcess(
    'java',
    [...flags, 'OpenSearchNode', directory, port],
    `${url}/_cluster/health?wait_for_status=yellow`,
  );
  await server.start();
  return { url, server, remove: () => server.kill().then(() => rmSync(directory, { recursive: true })) };
}
