// A name for the current user, for use in paths.
import { userInfo } from "node:os";

/** The uid for a user without an entry in /etc/passwd, as with `docker run --user`. */
export function currentUserName(): string {
  try {
    return userInfo().username;
  } catch {
    return String(process.getuid?.() ?? "user");
  }
}
