// Parses a table of round-trip times as spreadsheets and queries save it: a matrix, or one pair of regions per row.
import { CLOUD_REGIONS, placeOf, RTT_MS_MAX, regionsCalled, slugOf, type TopologyFiles } from "@kvorum/wan";
import {
  type CsvCell as Cell,
  CSV_DELIMITERS,
  failAtCell,
  isAggregateLabel,
  isBlankCell,
  parseCsv,
  type CsvRows as Rows,
} from "../csv.ts";

type Latencies = ReturnType<TopologyFiles["readLatencies"]>;
type Fail = (cell: Cell, message: string) => never;

/** Where a table has its times, each with its two labels. */
interface Table {
  readonly rows: Rows;
  readonly entries: readonly { readonly from: Cell; readonly to: Cell; readonly time: Cell }[];
}

interface Layout {
  readonly rows: Rows;
  /** The row with the columns' regions, and the column with the rows' regions. */
  readonly header: number;
  readonly labels: number;
  /** The columns that the header names. A wrong delimiter gives fewer. */
  readonly columns: number;
}

/** Captures the whole part, the decimal mark and the fraction. A thousands separator is certain only before the other mark: 1,190.5. */
const NUMBER = /^(\d+|[1-9]\d{0,2},\d{3}(?=\.)|[1-9]\d{0,2}\.\d{3}(?=,))(?:([.,])(\d+))?\s*(?:ms)?$/i;
const NOTES_LABEL = /^(?:note|comment|remark)s?$/i;
const SPLIT_TIME_ADVICE = "if a thousands separator has split a time, remove it";
/** Its comma may be a thousands separator, unless another cell has a decimal comma. */
const THOUSANDS = /^[1-9],\d{3}(?![\d.])/;
/** Of a region. */
const NAME_CHARACTERS_MAX = 63;
/** How far a header is searched for above rows without a readable time. It bounds the work on a file of text. */
const UNREADABLE_ROWS_MAX = 20;
/** Headings that decide between several columns of a table of pairs, the most specific first. */
const HEADINGS = {
  from: [/(?:from|source|src|send|origin).*region|region ?(?:a|1|from)$/, /from|source|src|send|origin/],
  to: [/(?:\bto\b|dest|dst|target|receiv).*region|region ?(?:b|2|to)$/, /\bto\b|dest|dst|target|receiv/],
  time: [/median|p50/, /avg|average|mean/, /rtt|round|latency|ping|millis|\bms\b/],
} as const;
/** Existing tables name custom regions after these cities, such as an office. A list of regions has no custom ones, and reads them as cloud regions. */
const CUSTOM_CITIES: readonly string[] = [
  ..."amsterdam atlanta brussels copenhagen johor-bahru malmo new-delhi quebec-city quincy riyadh".split(" "),
  ..."san-francisco washington-d-c washington-dc washington-state zaragoza".split(" "),
];
const OTHER_UNIT = /\b(?:s|secs?|seconds|us|usecs?|micros|microseconds|ns|nanoseconds|one ?way)\b|[µμ]s/;

/**
 * A pair that is given in both directions gets the mean. The diagonal is ignored.
 * @param known preferred for a label such as "Frankfurt"
 * @throws KvorumError invalid_config — with the row and the column
 */
export function parseLatencyCsv(text: string, fileName: string, known: readonly string[]): Latencies {
  const fail: Fail = (cell, message) => failAtCell(fileName, cell, message);
  const readings = CSV_DELIMITERS.map((delimiter) => parseCsv(text, fileName, delimiter));
  const pairs = readings.find(isPairTable);
  const { rows, entries } = pairs === undefined ? readMatrix(readings, fail) : readPairs(pairs, fail);
  const textAt = ([row, column]: Cell): string => rows[row]?.[column] ?? "";
  const isSkipped = (cell: Cell): boolean =>
    (isAggregateLabel(textAt(cell)) || NOTES_LABEL.test(textAt(cell))) && !known.includes(textAt(cell));
  const labels = new Map<string, string>();
  const regionAt = (cell: Cell): string => {
    return labels.getOrInsertComputed(textAt(cell), () =>
      regionOfLabel(textAt(cell), known, (message) => fail(cell, message)),
    );
  };
  const given = new Map<string, { a: string; b: string; rttMs: number }>();
  let decimalMark: string | undefined;
  const times = entries.filter((it) => !(isBlankCell(textAt(it.time)) || isSkipped(it.from) || isSkipped(it.to)));
  for (const { from, to, time } of times) {
    const cell = textAt(time);
    const advice = pairs === undefined ? '; a column of text needs the heading "Notes"' : "";
    const [, whole = "", mark, fraction = ""] =
      NUMBER.exec(cell) ?? fail(time, `expected a time in ms, found "${cell}"${advice}`);
    const a = regionAt(from);
    const b = regionAt(to);
    const rttMs = Number(`${whole.replace(/[.,]/, "")}.${fraction}`);
    decimalMark ??= mark;
    if (mark !== undefined && mark !== decimalMark) {
      fail(time, `"${cell}" is ambiguous, since another cell has "${decimalMark}" as its decimal mark`);
    } else if (given.has(`${a} ${b}`)) {
      fail(time, `the time from ${a} to ${b} is given twice; keep one, such as the median`);
    } else if (a !== b && !(rttMs > 0 && rttMs <= RTT_MS_MAX)) {
      fail(
        time,
        `a round-trip time is above 0 and at most ${RTT_MS_MAX} ms, found "${cell}"; leave an unknown one empty`,
      );
    }
    given.set(`${a} ${b}`, { a, b, rttMs });
  }
  const withComma = times.map(({ time }) => time).filter((time) => textAt(time).includes(","));
  if (withComma[0] !== undefined && withComma.every((time) => THOUSANDS.test(textAt(time)))) {
    fail(
      withComma[0],
      `"${textAt(withComma[0])}" is ambiguous; remove the thousands separator, or use a decimal point`,
    );
  }
  const links = [...given.values()].flatMap(({ a, b, rttMs }) => {
    const back = given.get(`${b} ${a}`);
    return back === undefined ? { a, b, rttMs } : a < b ? { a, b, rttMs: (rttMs + back.rttMs) / 2 } : [];
  });
  return { links, labels: Object.fromEntries(labels) };
}

/**
 * A label may say more than its region: "Tokyo, Japan", "probe us-east-1". Any other label becomes a custom region: "Head office" is
 * head-office. A published table has rows that the topology does not use, so a label is refused only if it may mean several that it does.
 */
function regionOfLabel(label: string, known: readonly string[], refuse: (message: string) => never): string {
  const custom = slugOf(label)
    .replace(/[^a-z\d]+/g, "-")
    .replace(/^[^a-z]+|-$/g, "")
    .slice(0, NAME_CHARACTERS_MAX);
  if (known.includes(custom)) {
    return custom;
  }
  const code = label
    .toLowerCase()
    .split(/[^a-z\d-]+/)
    .find((word) => CLOUD_REGIONS.includes(word));
  const candidates =
    [code ?? label, label.replace(/,.*/, ""), custom]
      .map((name) => regionsCalled(name, known))
      .find(({ length }) => length > 0) ?? [];
  const used = candidates.filter((region) => known.includes(region));
  const city = slugOf(label.replace(/,.*/, ""));
  if (CUSTOM_CITIES.includes(city) && !used.some((region) => slugOf(placeOf(region)) === city)) {
    return custom;
  }
  if (used.length > 1) {
    refuse(`"${label}" is ambiguous; write one of ${used.join(", ")}`);
  }
  return candidates[0] ?? (custom || refuse(explainMissingName(label)));
}

function explainMissingName(label: string): string {
  return label === ""
    ? `expected the name of a region, found an empty cell; ${SPLIT_TIME_ADVICE}`
    : `expected the name of a region, found "${label}", which has no Latin letter; write a code such as us-east4, or a name in Latin letters`;
}

/** A cell with another delimiter in it comes from splitting at the wrong one. */
function isLabel(cell: string): boolean {
  return /^[\p{Letter}(][^;\t]*$/u.test(cell) && !isBlankCell(cell);
}

/** Text after the last number may be a note in a row of a matrix, unless that number is the first cell. */
function isPairRow(cells: readonly string[]): boolean {
  const last = cells.findLastIndex((cell) => NUMBER.test(cell));
  return (last === 0 ? cells : cells.slice(0, last + 1)).filter(isLabel).length >= 2;
}

function isPairTable(rows: Rows): boolean {
  const withNumbers = rows.filter(
    (cells) => cells.some((cell) => NUMBER.test(cell)) && !cells.some((cell) => isAggregateLabel(cell)),
  );
  return 2 * withNumbers.filter(isPairRow).length > withNumbers.length;
}

/** The header is optional if the table has only two labels and a time per row. */
function readPairs(rows: Rows, fail: Fail): Table {
  const width = rows.findLast(isPairRow)?.length;
  const first = rows.findIndex((cells) => isPairRow(cells) && cells.length === width);
  const names = new Set(rows.filter(isPairRow).flatMap((cells) => cells.filter(isLabel)));
  // A row whose time or region cannot be read is data too, and must not pass for a heading or a title.
  const isData = (cells: readonly string[]): boolean =>
    isPairRow(cells) ||
    (cells.length === width && cells.some((cell) => names.has(cell)) && cells.filter(Boolean).length >= 2);
  const header = rows.slice(0, first).findLastIndex((cells) => cells.filter(isLabel).length >= 3 && !isData(cells));
  const headingOf = (column: number): string =>
    (rows[header]?.[column] ?? "")
      .replace(/([a-z])([A-Z])/g, "$1 $2")
      .replace(/[_-]/g, " ")
      .toLowerCase();
  const columnsWith = (test: (cell: string) => boolean): readonly number[] =>
    (rows[first] ?? []).flatMap((cell, at) => (test(cell) ? at : []));
  const choose = (columns: readonly number[], role: keyof typeof HEADINGS): number =>
    [/^/, ...HEADINGS[role]]
      .map((pattern) => columns.filter((at) => pattern.test(headingOf(at))))
      .find(({ length }) => length === 1)?.[0] ??
    fail(
      [Math.max(0, header), columns[0] ?? 0],
      "cannot tell which columns to use; keep only three, with the headings from, to and rtt_ms",
    );
  const labels = columnsWith(isLabel);
  const [from = 0, to = 0] = labels.length === 2 ? labels : [choose(labels, "from"), choose(labels, "to")];
  const time = choose(
    columnsWith((cell) => NUMBER.test(cell)),
    "time",
  );
  if (OTHER_UNIT.test(headingOf(time))) {
    fail(
      [header, time],
      `expected round-trip times in ms, found the heading "${rows[header]?.[time]}"; convert the column`,
    );
  }
  const start = rows.findIndex((cells, row) => row > header && (isData(cells) || /^[-+]?\d/.test(cells[time] ?? "")));
  // In "a,b,1,190.5" the time would read as 1 ms.
  const columns = rows[header < 0 ? start : header]?.length ?? 0;
  const long = rows.findIndex((cells, row) => row >= start && cells.slice(columns).some((cell) => NUMBER.test(cell)));
  if (long >= 0) {
    fail([long, columns], `this row has a number after the table's last column; ${SPLIT_TIME_ADVICE}`);
  }
  return {
    rows,
    entries: [...rows.keys()].slice(start).map((row) => ({ from: [row, from], to: [row, to], time: [row, time] })),
  };
}

/** @param readings the rows with each delimiter */
function readMatrix(readings: readonly Rows[], fail: Fail): Table {
  const [layout] = readings.flatMap((rows) => findLayout(rows) ?? []).sort((a, b) => b.columns - a.columns);
  const { rows, header, labels } =
    layout ??
    fail(
      [0, 0],
      "expected a row of region names, and below it rows of a region's name and round-trip times in ms; or rows of two regions and a time",
    );
  const entries = [...rows.entries()]
    .slice(header + 1)
    .flatMap(([row, cells]) =>
      [...cells.keys()]
        .slice(labels + 1)
        .map((column) => ({ from: [row, labels], to: [header, column], time: [row, column] }) as const),
    );
  return { rows, entries };
}

/** The header is the last row before the first number that has text to the right of the labels. */
function findLayout(rows: Rows): Layout | undefined {
  const hasNumber = (cells: readonly string[]): boolean => cells.slice(1).some((cell) => NUMBER.test(cell));
  const first = rows.findIndex((cells, at) => at > 0 && hasNumber(cells));
  const labels = rows[first]?.findIndex((cell) => cell !== "") ?? -1;
  const hasText = (cells: readonly string[]): boolean => cells.slice(labels + 1).some((cell) => !isBlankCell(cell));
  const above = labels < 0 ? [] : rows.slice(0, first);
  // A first row whose times cannot be read has text too. Its label is a column of the header, or its cells begin like numbers.
  const isData = (cells: readonly string[], row: number): boolean =>
    isLabel(cells[labels] ?? "") &&
    above
      .slice(Math.max(0, row - UNREADABLE_ROWS_MAX), row)
      .some(
        (earlier) =>
          hasText(earlier) &&
          (earlier.includes(cells[labels] ?? "", labels + 1) ||
            cells.slice(labels + 1).some((it) => /^[-+~<>]?\d/.test(it))),
      );
  const header = above.findLastIndex((cells, row) => hasText(cells) && !isData(cells, row));
  const columns = rows[header]?.slice(labels + 1).filter((cell) => cell !== "").length;
  return columns === undefined ? undefined : { rows, header, labels, columns };
}
