import { shareNameLookups } from '@millrace/platform/node';
import { nodeIo } from './cli/node-io.js';
import { runTool } from './run-tool.js';

shareNameLookups();
process.exitCode = await runTool(process.argv.slice(2), nodeIo());
