/** A released entry of this package. */
export { doubleOf, doubleText, floatText } from '@millrace/text/internal/java-numbers';
