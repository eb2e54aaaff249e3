/** What only the packages of Millrace use. It can change with every release. */
export { sendWhatFits, type Letter, type LetterParts } from './send-what-fits.js';
