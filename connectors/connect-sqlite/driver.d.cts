/** Not for users. It has the API of `DatabaseSync` in `node:sqlite`. */
export declare const DatabaseSync: unknown;
