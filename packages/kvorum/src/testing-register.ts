// kvorum/testing/register: imported before the application, it makes module-level Deno.openKv() handles follow routeOpenKv().
import { installRoutedOpenKv } from "@kvorum/embedded";
import { watchRealIntervals } from "@kvorum/sim-cluster/routing";

installRoutedOpenKv();
watchRealIntervals();
