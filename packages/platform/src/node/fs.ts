import type * as Fs from 'node:fs';

/** An import would read every getter of the module, and so load its promises and streams at the start of every client. */
export const fs: typeof Fs = process.getBuiltinModule('node:fs');
