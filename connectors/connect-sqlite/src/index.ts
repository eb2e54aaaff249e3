/** Connectors for SQLite. */
export { sqliteSink, sqliteSource } from './dialect.js';
