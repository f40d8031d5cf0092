// Splits a CSV file into cells, and knows what spreadsheets and monitoring tools put among the data. Latency tables and ramps read through it.
import { configError } from "@kvorum/wan";
import Papa from "papaparse";

/** The cells are trimmed. A blank line is a row too, so that errors count rows as an editor does. */
export type CsvRows = readonly (readonly string[])[];
/** Counted from 0. */
export type CsvCell = readonly [row: number, column: number];

/** A file does not say which one it uses, and a title or a decimal comma misleads a guess. So a reader tries each, and recognizes its own table. */
export const CSV_DELIMITERS: readonly string[] = [",", ";", "\t"];

/** Rows of a file: a month at steps of 15 s has 178,560. */
const CSV_ROWS_MAX = 200_000;

/** @throws KvorumError invalid_config — too many rows */
export function parseCsv(text: string, fileName: string, delimiter: string): CsvRows {
  const { data } = Papa.parse<string[]>(text, { delimiter, preview: CSV_ROWS_MAX + 1, fastMode: false });
  if (data.length > CSV_ROWS_MAX) {
    throw configError([{ place: fileName, message: `a table has at most ${CSV_ROWS_MAX} rows; export fewer` }]);
  }
  return data.map((cells) => cells.map((cell) => cell.trim()));
}

/** @throws KvorumError invalid_config — always, with the row and the column */
export function failAtCell(fileName: string, [row, column]: CsvCell, message: string): never {
  throw configError([{ place: `${fileName}, row ${row + 1}, column ${column + 1}`, message }]);
}

/** Whether a cell says that there is no value. */
export function isBlankCell(cell: string): boolean {
  return /^(?:|[-–—x/]|n\/?a|#n\/a|nan|null|none|undefined|no data)$/i.test(cell);
}

/** Whether a cell labels a row or column that a spreadsheet has calculated from the others. */
export function isAggregateLabel(cell: string): boolean {
  return /^(?:(?:grand|sub|row|column) ?)?(?:totals?|sum|average|avg|mean|median|min|minimum|max|maximum|count|overall|all)(?:$|[ .:(])| total$/i.test(
    cell,
  );
}
