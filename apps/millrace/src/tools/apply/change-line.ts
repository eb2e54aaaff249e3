/** One line of a plan. */
import type { ToolIo } from '../../cli/io.js';
import { styled } from '../../cli/output.js';
import { printable } from '../../cli/printable.js';
import type { Change } from './section.js';

const signs = { create: '+', update: '~', delete: '-' } as const;

export function changeLine({ action, resource, detail, dataLoss, warning }: Change, { hasColours }: ToolIo): string {
  return [
    printable(`${signs[action]} ${resource}${detail === undefined ? '' : `: ${detail}`}`),
    ...(dataLoss === undefined ? [] : [styled(hasColours.out, 'red', `[CAN LOSE DATA: ${dataLoss}]`)]),
    ...(warning === undefined ? [] : [styled(hasColours.out, 'yellow', `[warning: ${warning}]`)]),
  ].join('  ');
}
