// What `kvorum compose up` asks of Docker, of this machine's ports and of the nodes. Its tests replace it, and so need none of them.
import {
  claimCluster,
  liveClock,
  locateNodes,
  readComposeCluster,
  readComposeDirectory,
  readConsoleState,
  readDirectoryClusters,
  requireEngine,
  requireFreePorts,
  requireOwnProject,
} from "@kvorum/launchers";
import { describeReadyCluster } from "../ready-block.ts";
import { awaitRegions } from "./await-regions.ts";
import { startWithSteps } from "./start-steps.ts";

export type ComposeIo = typeof COMPOSE_IO;

export const COMPOSE_IO = {
  clock: liveClock,
  requireEngine,
  readComposeDirectory,
  readDirectoryClusters,
  requireOwnProject,
  requireFreePorts,
  startWithSteps,
  claimCluster,
  readComposeCluster,
  awaitRegions,
  locateNodes,
  readConsoleState,
  describeReadyCluster,
} as const;
