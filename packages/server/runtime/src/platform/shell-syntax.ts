// Lines for the user to paste into their shell.

type Variables = Readonly<Record<string, string | undefined>>;

/** Precondition: the value needs no quoting in a POSIX shell, as in tokens and URLs without a query. */
export function formatExport(
  { name, value }: { readonly name: string; readonly value: string },
  variables: Variables = process.env,
  platform: NodeJS.Platform = process.platform,
): string {
  // Git Bash on Windows sets SHELL too.
  const shell = variables.SHELL?.split(/[\\/]/).at(-1);
  if (shell === undefined && platform === "win32") {
    // npm starts commands through cmd.exe, so PROMPT says nothing. Only PowerShell adds the user's own modules to this path.
    const isPowerShell = /[\\/]Documents[\\/](?:Windows)?PowerShell[\\/]/i.test(variables.PSModulePath ?? "");
    return isPowerShell ? `$env:${name} = '${value}'` : `set "${name}=${value}"`;
  }
  switch (shell) {
    case "fish":
      return `set -gx ${name} ${value}`;
    case "csh":
    case "tcsh":
      return `setenv ${name} ${value}`;
    case "pwsh":
    case "nu":
      return `$env${shell === "nu" ? "." : ":"}${name} = '${value}'`;
    default:
      return `export ${name}=${value}`;
  }
}
