/** A day as timestamps count it, without leap seconds and changes of the clock. */
export const DAY_MS = 86_400_000;
