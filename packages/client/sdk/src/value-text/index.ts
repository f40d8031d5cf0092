export { formatKey, formatValue, formatValueInLine } from "./format-value.ts";
export { STRING_OR_REGEXP } from "./inspect-notation.ts";
export { isQuotedValue, parseKeyText, parseValueText } from "./parse-text.ts";
