/**
 * Assembles the WebAssembly module that src/compression/blocks-wasm-bytes.ts holds: decoders for blocks of LZ4 and snappy. They copy sixteen
 * bytes at a time, also beyond what is needed, so input and output must have `SLACK_BYTES` behind them. Each returns the end of its output, or -1
 * for a block that is damaged or does not fit.
 */
import { PAGES } from '../src/compression/blocks-wasm-memory.ts';
import { add, assemble, bytesFile, failIf, get, increase, int } from './wasm-text.ts';

/** Whether `$count` bytes from `start` on would go beyond `end`. */
const exceeds = (start: string, end: string): string => `(i32.gt_s ${get('count')} (i32.sub ${get(end)} ${get(start)}))`;

/** Appends `$count` bytes from `$source` on. */
function copy(step: number, load: string, store: string): string {
  return `
    (local.set $done ${int(0)})
    (loop $copy
      (${store} ${add(get('out'), get('done'))} (${load} ${add(get('source'), get('done'))}))
      ${increase('done', int(step))}
      (br_if $copy (i32.lt_u ${get('done')} ${get('count')})))`;
}

/** Appends the next `$count` bytes of the input. */
const literals = `
  ${failIf(`(i32.or ${exceeds('at', 'end')} ${exceeds('out', 'limit')})`)}
  (local.set $source ${get('at')})
  ${copy(16, 'v128.load', 'v128.store')}
  ${increase('at', get('count'))}
  ${increase('out', get('count'))}`;

/** Appends `$count` bytes from `$distance` bytes back. A step must not read what it writes. */
const match = `
  ${failIf(`(i32.ge_u (i32.sub ${get('distance')} ${int(1)}) (i32.sub ${get('out')} ${get('first')}))`)}
  ${failIf(exceeds('out', 'limit'))}
  (local.set $source (i32.sub ${get('out')} ${get('distance')}))
  (if (i32.ge_u ${get('distance')} ${int(16)})
    (then ${copy(16, 'v128.load', 'v128.store')})
    (else ${copy(1, 'i32.load8_u', 'i32.store8')}))
  ${increase('out', get('count'))}`;

const signature = `
  (param $at i32) (param $end i32) (param $first i32) (param $limit i32) (result i32)
  (local $out i32) (local $tag i32) (local $count i32) (local $distance i32) (local $source i32) (local $done i32) (local $byte i32)
  (local.set $out ${get('first')})`;

const read = (local: string, bytes: 1 | 2): string => `
  (local.set $${local} (i32.load${8 * bytes}_u ${get('at')}))
  ${increase('at', int(bytes))}`;

/** In LZ4, a count of 15 goes on in further bytes. */
const longerCount = `
  (if (i32.eq ${get('count')} ${int(15)}) (then (loop $more
    ${failIf(`(i32.ge_u ${get('at')} ${get('end')})`)}
    ${read('byte', 1)}
    ${increase('count', get('byte'))}
    (br_if $more (i32.eq ${get('byte')} ${int(255)})))))`;

const lz4 = `
  (func (export "lz4") ${signature}
    (block $unusual (loop $sequence
      ${failIf(`(i32.ge_u ${get('at')} ${get('end')})`)}
      ${read('tag', 1)}
      (local.set $count (i32.shr_u ${get('tag')} ${int(4)}))
      ${longerCount}
      ${literals}
      (if (i32.eq ${get('at')} ${get('end')}) (then (return ${get('out')})))
      ${read('distance', 2)}
      (local.set $count (i32.and ${get('tag')} ${int(15)}))
      ${longerCount}
      ${increase('count', int(4))}
      ${match}
      (br $sequence)))
    ${int(-1)})`;

/** Literals of more than 64 KiB and copies with a distance of four bytes count as unusual. No known compressor makes them. */
const snappy = `
  (func (export "snappy") ${signature}
    (block $unusual (loop $element
      (if (i32.eq ${get('at')} ${get('end')}) (then (return ${get('out')})))
      ${failIf(`(i32.gt_u ${get('at')} ${get('end')})`)}
      ${read('tag', 1)}
      (local.set $count (i32.shr_u ${get('tag')} ${int(2)}))
      (if (i32.eqz (i32.and ${get('tag')} ${int(3)})) (then
        (if (i32.ge_u ${get('count')} ${int(60)}) (then
          ${failIf(`(i32.gt_u ${get('count')} ${int(61)})`)}
          (if (i32.eq ${get('count')} ${int(60)}) (then ${read('count', 1)}) (else ${read('count', 2)}))))
        ${increase('count', int(1))}
        ${literals}
        (br $element)))
      (if (i32.and ${get('tag')} ${int(2)})
        (then
          ${failIf(`(i32.and ${get('tag')} ${int(1)})`)}
          ${read('distance', 2)}
          ${increase('count', int(1))})
        (else
          ${read('distance', 1)}
          ${increase('distance', `(i32.shl (i32.and ${get('tag')} ${int(0xe0)}) ${int(3)})`)}
          (local.set $count ${add(`(i32.and ${get('count')} ${int(7)})`, int(4))})))
      ${match}
      (br $element)))
    ${int(-1)})`;

/** The text of src/compression/blocks-wasm-bytes.ts. */
export function blocksBytesFile(): string {
  return bytesFile('blocks', assemble(PAGES, `${lz4} ${snappy}`));
}
