// kvorum/register: importing it puts kvorum's openKv behind Deno.openKv.
import { openKv } from "@kvorum/embedded";
import { installOpenKv } from "@kvorum/hook";

installOpenKv(openKv);
