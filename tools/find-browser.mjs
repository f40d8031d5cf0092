// Where Chromium or Chrome is on this machine.
import { existsSync } from "node:fs";
import { delimiter, join } from "node:path";

const names = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];
const macPlaces = [
  "/Applications/Chromium.app/Contents/MacOS/Chromium",
  "/Applications/Google Chrome.app/Contents/MacOS/Google Chrome",
];

export const howToGetBrowser =
  "no Chromium or Chrome is on the PATH: install one, on Debian with apt-get install chromium";

/** Returns undefined if none is found. KVORUM_BROWSER names a browser in another location. */
export function findBrowser() {
  const onPath = (process.env.PATH ?? "")
    .split(delimiter)
    .flatMap((directory) => names.map((name) => join(directory, name)));
  return [process.env.KVORUM_BROWSER ?? "", ...onPath, ...macPlaces].find((place) => place !== "" && existsSync(place));
}
