// Validates the commands that a page sends to a running cluster.
import { z } from "zod";
import type { UserAction } from "../protocol/user-action.ts";
import { userActionSchema } from "../protocol/user-action-schema.ts";
import { COMMAND_BYTES_MAX, TYPED_CHARACTERS_MAX } from "./limits.ts";
import { parseBody } from "./parse-body.ts";

const command = z.strictObject({
  kind: z.literal("act", { error: "a running cluster accepts only actions, not playback commands" }),
  act: userActionSchema({ textCharactersMax: TYPED_CHARACTERS_MAX, scenarioCharactersMax: COMMAND_BYTES_MAX }),
});

/** @throws KvorumError invalid_argument — not a valid command for a live cluster */
export function parseCommand(body: string): UserAction {
  return parseBody(command, body).act;
}
