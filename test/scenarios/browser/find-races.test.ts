// The Requests view and its "Find races" button, while `kvorum dev` runs the notes example.
import { cpSync } from "node:fs";
import { delimiter, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { REPOSITORY_DIRECTORY } from "../../repository/tidy/source-files.ts";
import { DevSession } from "../../support/dev-session.ts";
import { Workplace } from "../../support/kvorum.ts";
import { expectUsableLayout, openLaptopPage } from "./laptop-page.ts";

test("find races: the console shows a request that was just made, with its calls and its race", {
  tags: ["full"],
}, async () => {
  vi.stubEnv("PATH", [join(REPOSITORY_DIRECTORY, "node_modules", "deno"), process.env.PATH].join(delimiter));
  onTestFinished(() => void vi.unstubAllEnvs());
  await using project = new Workplace();
  cpSync(join(REPOSITORY_DIRECTORY, "examples", "notes"), project.directory, { recursive: true });
  const dev = new DevSession(
    project.start("dev", "--topology", "local", "--json", "--", "deno", "run", "-A", "main.ts"),
  );
  const { urls, console: consoleUrl } = await dev.ready();
  await fetch(`${urls[0]}/notes/1/like`, { method: "POST", redirect: "manual" });
  await dev.logged(/POST \/notes\/:id\/like|POST \/notes\/1\/like/);
  await using ui = await openLaptopPage();
  await ui.page.goto(consoleUrl);
  await ui
    .pane("Routes")
    .getByText(/POST \/notes\/.*\/like/)
    .waitFor();
  // The view opens on the slowest request, which may be the application's start.
  await ui.pane("Recent requests").getByText("POST /notes/1/like").click();
  await ui.pane("Waterfall").getByText('get ["note", "1"]').first().waitFor();
  await ui.click("Find races");
  await ui.pane("Races").getByText("lost-update at db.ts:44").waitFor({ timeout: 120_000 });
  expect(await ui.pane("Races").textContent()).toContain('set ["note", "1"]');
  expect(await ui.pane("Races").textContent()).toMatch(/keep strong\s*db\.ts:40/);
  await expectUsableLayout(ui.page);
  expect((await ui.pane("Waterfall").boundingBox())?.height).toBeGreaterThan(200);
});
