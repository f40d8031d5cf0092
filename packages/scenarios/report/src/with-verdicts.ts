// Completes a report with what follows from its checks.
import { answerOf, paragraphText } from "./answer.ts";
import { type Check, outcomeOf, type Report, runVerdictOf } from "./report.ts";

/** Sets the verdicts of a run and of its checks, and its answer, which opens with the failed ones. If `isStrict`, an inconclusive check fails. */
export function withVerdicts(report: Report, { isStrict }: { readonly isStrict: boolean }): Report {
  const checks = report.checks.map(
    (check): Check =>
      isStrict && outcomeOf(check) === "inconclusive"
        ? {
            name: check.name,
            ok: false,
            detail: `${check.detail}; ${check.notJudged} (fails with --strict)`,
            verdict: "failed",
          }
        : { ...check, verdict: outcomeOf(check) },
  );
  const hasAnswer = report.answer !== undefined && !isStrict;
  return {
    ...report,
    checks,
    answer: hasAnswer
      ? report.answer
      : answerOf({ ...report, checks }, { isComplete: true }).map((it) => ({
          text: paragraphText(it),
          results: it.results,
        })),
    verdict: runVerdictOf({ checks }),
    command: `${report.command}${isStrict ? " --strict" : ""}`,
  };
}
