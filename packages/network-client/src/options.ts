/** Programs may import these names from this package. Our own packages take them from where they are defined. */
export {
  type OptionRow,
  type OptionTable,
  type OptionNames,
  checkedNumber,
  numberOption,
  booleanOption,
  checkOptions,
  checkOptionNames,
  refuseKafkajsOptions,
  checkSupported,
  similarOption,
  valueText,
} from '@millrace/config/options';
export { isDate, isPromise, isRegExp } from '@millrace/platform/value-kinds';
