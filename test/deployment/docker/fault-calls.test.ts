// @module-tag full
import { KvorumCluster } from "@kvorum/testcontainers";
import { testFaultCalls } from "../../support/fault-calls.ts";

testFaultCalls("containers", (topology) => new KvorumCluster({ topology }).start());
