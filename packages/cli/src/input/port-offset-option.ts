// The option with which the commands that start a cluster choose its ports.
import { PORT_OFFSET_MAX } from "@kvorum/launchers";
import { Option } from "commander";
import { integerBetween } from "./options.ts";

export function portOffsetOption(): Option {
  return new Option(
    "--port-offset <number>",
    "add this to the cluster's default ports, to run beside another project",
  ).argParser(integerBetween(0, PORT_OFFSET_MAX));
}
