// Compares the output that a page shows with a command's real output, and refreshes it.

/** Whether a seed determines every number that the command prints, apart from its wall time. */
export function isSimulated(command: string): boolean {
  return /--on sim|kvorum (?:sim|sweep) /.test(command) && !command.includes("--on live");
}

const WALL_TIME = /(?<=virtual time in )[\d.]+ \w+: [\d,.]+x/g;
/** Durations, ports, versionstamps, the datacenter within a region, and whether the third voter had flushed too. */
const LIVE_DETAILS = /[\d,.]+ m?s\b|(?<=127\.0\.0\.1:)\d+|\b[\da-f]{20}\b|(?<=\d-)[a-c]\b|(?<=durable in )[23]/g;
const OMITTED_LINES = /^( *…\n)/m;

/** Returns the first part of the sample that the output lacks, or has out of order. */
export function findMissingPart(command: string, sample: string, output: string): string | undefined {
  const mask = (text: string): string => text.replace(isSimulated(command) ? WALL_TIME : LIVE_DETAILS, "#");
  let rest = `\n${mask(output)}`;
  for (const part of sample.split(/ *…\n/).filter((text) => text !== "")) {
    const wanted = `\n${mask(part)}`;
    const index = rest.indexOf(wanted);
    if (index < 0) {
      return part;
    }
    rest = rest.slice(index + wanted.length - 1);
  }
  return undefined;
}

/** Replaces each outdated part of the sample with the lines of the output that differ from it least, numbers aside. */
export function refreshSample(command: string, sample: string, output: string): string {
  const wordsOf = (line: string): string => line.replace(/\b[\da-f]{16}\b|[^a-z]/gi, "");
  const lines = output.split("\n");
  const words = lines.map(wordsOf);
  const refresh = (part: string): string => {
    const wanted = part.trimEnd().split("\n").map(wordsOf);
    const scores = lines.map((_, start) => wanted.filter((line, i) => line !== "" && line === words[start + i]).length);
    const start = scores.indexOf(Math.max(1, ...scores));
    return start < 0 ? part : `${lines.slice(start, start + wanted.length).join("\n")}\n`;
  };
  return sample
    .split(OMITTED_LINES)
    .map((part) => (findMissingPart(command, part, output) === undefined ? part : refresh(part)))
    .join("");
}
