/** What only Millrace's own packages need. Any release may change it. */
export { sqliteDialect } from './dialect.js';
