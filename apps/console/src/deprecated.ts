/** The entries `/doctor` and `/hanging-transactions`. New code imports @millrace/doctor. */
export { type Diagnosis, Doctor, hangingTransactions, type OpenTransaction } from '@millrace/doctor';
