/** For Millrace's own packages. */
export { hasMoreJsonValues } from './json-values.js';
