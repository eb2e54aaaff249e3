/** What programs, clients and connectors report. `npm run release` sets it, because a bundle has no package.json to read. */
export const MILLRACE_VERSION: string = '0.11.0';
