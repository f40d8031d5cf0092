// npm run sim:mutant -- NAME…|--all: says what kills each mutant of test/replication/mutants. Exit code 1: one survived.
import { kill } from "../test/replication/mutants/kill.ts";
import { MUTANTS } from "../test/replication/mutants/mutants.ts";

const names = process.argv.slice(2);
const chosen = names.includes("--all") ? MUTANTS : names.map((name) => MUTANTS.find((mutant) => mutant.name === name));
if (chosen.length === 0 || chosen.includes(undefined)) {
  console.error(
    `expected --all, or some of:\n${MUTANTS.map(({ name, pitfall }) => `  ${name}: ${pitfall}`).join("\n")}`,
  );
  process.exit(2);
}
for (const mutant of chosen) {
  const killer = kill(mutant);
  console.log(killer === null ? `SURVIVED ${mutant.name}: ${mutant.pitfall}` : `killed ${mutant.name}: ${killer}`);
  process.exitCode ||= killer === null ? 1 : 0;
}
