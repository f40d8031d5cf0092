// The console's Requests view while `kvorum dev` runs the notes example.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { DevSession } from "../test/support/dev-session.ts";
import { Workplace } from "../test/support/kvorum.ts";

export async function screenshotDev(browser, path) {
  await using workplace = new Workplace();
  cpSync(join(import.meta.dirname, "..", "examples", "notes"), workplace.directory, { recursive: true });
  const dev = new DevSession(workplace.start("dev", "--json", "--", "deno", "run", "-A", "main.ts"));
  const { urls, console: consoleUrl } = await dev.ready();
  const page = await browser.newPage({ viewport: { width: 1_366, height: 768 } });
  await page.goto(consoleUrl);
  await page.getByText("background main.ts").first().waitFor({ timeout: 120_000 });
  const visit = async (route, init) => {
    for (const url of urls) {
      await (await fetch(`${url}${route}`, init)).text();
    }
  };
  for (let round = 0; round < 3; round++) {
    for (let id = 1; id <= 5; id++) {
      await visit(`/notes/${id}`);
    }
    await visit("/notes", { method: "POST", body: "text=Hello" });
    await visit("/notes");
  }
  await page
    .locator(".request-line", { hasText: /^\s*GET \/notes\s*!\s*asia-southeast1/ })
    .nth(2)
    .waitFor();
  await page
    .locator(".request-line", { hasText: /^\s*GET \/notes\s*!\s*asia-southeast1/ })
    .first()
    .click();
  await page.getByText('get ["note", "').first().waitFor();
  await page.screenshot({ path });
  await page.close();
}
