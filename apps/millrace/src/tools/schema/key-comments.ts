import { keyCommentsRefusal } from '@millrace/serde/internal';
import { ToolError } from '../../cli/tool.js';

/** @throws ToolError if a subject of keys lacks the schema, but has it with other comments */
export async function refuseNewComments(...args: Parameters<typeof keyCommentsRefusal>): Promise<void> {
  const refusal = await keyCommentsRefusal(...args);
  if (refusal !== null) throw new ToolError(refusal);
}
