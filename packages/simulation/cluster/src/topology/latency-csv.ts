// Parses a matrix of round-trip times, as spreadsheets save it.
import { CLOUD_REGIONS, configError, placeOf, RTT_MS_MAX, type TopologyFiles } from "@kvorum/wan";
import Papa from "papaparse";

type Latencies = ReturnType<TopologyFiles["readLatencies"]>;
type Rows = readonly (readonly string[])[];

interface Layout {
  readonly rows: Rows;
  /** The row with the columns' regions, and the column with the rows' regions. */
  readonly header: number;
  readonly labels: number;
  /** The columns that the header names. A wrong delimiter gives fewer. */
  readonly columns: number;
}

const NUMBER = /^(\d+(?:([.,])\d+)?)\s*(?:ms)?$/i;
const BLANK = /^(?:|[-–—x/]|n\/?a|#n\/a)$/i;

/**
 * A pair that is given in both directions gets the mean. The diagonal is ignored.
 * @param known preferred for a label such as "Frankfurt"
 * @throws KvorumError invalid_config — with the row and the column
 */
export function parseLatencyCsv(text: string, fileName: string, known: readonly string[]): Latencies {
  const fail = (row: number, column: number, message: string): never => {
    throw configError([{ place: `${fileName}, row ${row + 1}, column ${column + 1}`, message }]);
  };
  const [layout] = [",", ";", "\t"]
    .flatMap((delimiter) => findLayout(text, delimiter) ?? [])
    .sort((a, b) => b.columns - a.columns);
  const { rows, header, labels } =
    layout ??
    fail(0, 0, "expected a row of region names, and below it rows of a region's name and round-trip times in ms");
  const regionAt = (row: number, column: number): string =>
    regionOfLabel(rows[row]?.[column] ?? "", known) || fail(row, column, "expected the name of a region");
  const given = new Map<string, { a: string; b: string; rttMs: number }>();
  let decimalMark: string | undefined;
  for (const [row, cells] of [...rows.entries()].slice(header + 1)) {
    for (const [column, cell] of [...cells.entries()].filter(([at, it]) => at > labels && !BLANK.test(it))) {
      const [, digits = "", mark] = NUMBER.exec(cell) ?? fail(row, column, `expected a time in ms, found "${cell}"`);
      const [a, b, rttMs] = [regionAt(row, labels), regionAt(header, column), Number(digits.replace(",", "."))];
      decimalMark ??= mark;
      if (mark !== undefined && mark !== decimalMark) {
        fail(row, column, `"${cell}" is ambiguous, since another cell has "${decimalMark}" as its decimal mark`);
      } else if (given.has(`${a} ${b}`)) {
        fail(row, column, `the time from ${a} to ${b} is given twice`);
      } else if (a !== b && !(rttMs > 0 && rttMs <= RTT_MS_MAX)) {
        fail(
          row,
          column,
          `a round-trip time is above 0 and at most ${RTT_MS_MAX} ms, found "${cell}"; leave an unknown one empty`,
        );
      }
      given.set(`${a} ${b}`, { a, b, rttMs });
    }
  }
  return [...given.values()].flatMap(({ a, b, rttMs }) => {
    const back = given.get(`${b} ${a}`);
    return back === undefined ? { a, b, rttMs } : a < b ? { a, b, rttMs: (rttMs + back.rttMs) / 2 } : [];
  });
}

/** The header is the last row before the first number that has text to the right of the labels. */
function findLayout(text: string, delimiter: string): Layout | undefined {
  const rows = Papa.parse<string[]>(text, { delimiter }).data.map((cells) => cells.map((cell) => cell.trim()));
  const hasNumber = (cells: readonly string[]): boolean => cells.slice(1).some((cell) => NUMBER.test(cell));
  const first = rows.findIndex((cells, at) => at > 0 && hasNumber(cells));
  const labels = rows[first]?.findIndex((cell) => cell !== "") ?? -1;
  const hasText = (cells: readonly string[]): boolean => cells.slice(labels + 1).some((cell) => !BLANK.test(cell));
  const header = labels < 0 ? -1 : rows.slice(0, first).findLastIndex(hasText);
  const columns = rows[header]?.slice(labels + 1).filter((cell) => cell !== "").length;
  return columns === undefined ? undefined : { rows, header, labels, columns };
}

/** Accepts "us-east4", "US East (N. Virginia) us-east-1", "São Paulo" and "Head office". Empty if it has no usable letters. */
function regionOfLabel(label: string, known: readonly string[]): string {
  const name = nameOf(label);
  const words = [name, name.replaceAll("-", ""), ...label.toLowerCase().split(/[^a-z\d-]+/)];
  const regions = [...known, ...CLOUD_REGIONS];
  return (
    regions.find((region) => region === name) ??
    words.find((word) => CLOUD_REGIONS.includes(word)) ??
    regions.find((region) => nameOf(placeOf(region)) === name) ??
    name
  );
}

function nameOf(label: string): string {
  return label
    .normalize("NFD")
    .replace(/\p{Mark}/gu, "")
    .toLowerCase()
    .replace(/[^a-z\d]+/g, "-")
    .replace(/^[^a-z]+|-$/g, "")
    .slice(0, 63);
}
