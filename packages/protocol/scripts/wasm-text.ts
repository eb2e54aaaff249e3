/** What the scripts of the WebAssembly modules share: pieces of the text format, and the way from a text to a generated file. */
import loadWabt from 'wabt';

export const get = (local: string): string => `(local.get $${local})`;
export const int = (value: number): string => `(i32.const ${value})`;
export const add = (one: string, other: string): string => `(i32.add ${one} ${other})`;
export const increase = (local: string, by: string): string => `(local.set $${local} ${add(get(local), by)})`;
/** Leaves the block `$unusual`. */
export const failIf = (condition: string): string => `(br_if $unusual ${condition})`;

const wabt = await loadWabt();

/** The bytes of a module with these functions and an exported memory. */
export function assemble(pages: number, functions: string, maxPages: number = pages): number[] {
  const module = wabt.parseWat('module.wat', `(module (memory (export "memory") ${pages} ${maxPages}) ${functions})`);
  module.validate();
  return [...module.toBinary({}).buffer];
}

/** The text of the file that scripts/`name`-wasm.ts generates. It has Base64, because parsing an array of numbers takes milliseconds. */
export function bytesFile(name: string, module: readonly number[]): string {
  const text = Buffer.from(module).toString('base64');
  return `// Generated from scripts/${name}-wasm.ts, which explains it; change that and run \`npm run generate\`.\n\nexport const ${name}Module: string =\n  '${text}';\n`;
}
