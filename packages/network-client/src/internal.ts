/** What only the packages of Millrace use. It can change with every release. */
export { ownOptions } from './client-options.js';
export { checkSharedOptions, optionNames } from './shared-options.js';
