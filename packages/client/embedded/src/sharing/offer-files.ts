// Decides whether a listener has taken the messages that its holder has sent. The holder creates a file first. The listener deletes it
// before it runs them, and a holder before it gives up on a silent listener. Only one deletion succeeds, so neither has to wait for the
// other, and the next holder reaches the same answer.
import { readdirSync, readFileSync, unlinkSync } from "node:fs";
import { join } from "node:path";
import { codeOf } from "@kvorum/base";
import { writeToFile } from "@kvorum/storage";
import { lockedDirectoryOf, randomHex } from "./holder-address.ts";

const OFFER_NAME = /^offer-[0-9a-f]{32}$/;

/** @returns its name, or undefined on a full disk */
export function createOffer(storeDirectory: string, contents: string): string | undefined {
  const name = `offer-${randomHex()}`;
  try {
    writeToFile(pathOf(storeDirectory, name), contents, { flag: "wx" });
    return name;
  } catch {
    removeOffer(storeDirectory, name);
    return undefined;
  }
}

/** `gone`: the other side has removed it. `failed`: it is undecided, and both sides then assume that the listener runs the messages. */
export function removeOffer(storeDirectory: string, name: string): "removed" | "gone" | "failed" {
  try {
    if (!OFFER_NAME.test(name)) {
      return "failed";
    }
    unlinkSync(pathOf(storeDirectory, name));
    return "removed";
  } catch (error) {
    return codeOf(error) === "ENOENT" ? "gone" : "failed";
  }
}

export function listOffers(storeDirectory: string): readonly string[] {
  return readdirSync(pathOf(storeDirectory, ".")).filter((name) => OFFER_NAME.test(name));
}

export function readOffer(storeDirectory: string, name: string): string {
  return readFileSync(pathOf(storeDirectory, name), "utf8");
}

function pathOf(storeDirectory: string, name: string): string {
  return join(lockedDirectoryOf(storeDirectory), "holder", name);
}
