/** Programs may import these names from this package. Our own packages take them from `config`. */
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
  optionsMarkdown,
  similarOption,
  valueText,
  isPromise,
  isDate,
  isRegExp,
} from '@millrace/config/internal/options';
