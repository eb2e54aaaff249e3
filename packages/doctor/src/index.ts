/** Checks a whole cluster; see README.md. */
export { type Diagnosis, Doctor, type DoctorOptions } from './doctor.js';
export { hangingTransactions, type OpenTransaction } from './hanging-transactions.js';
export { unlessRefused } from './limited-calls.js';
