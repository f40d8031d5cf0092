// A datacenter is identified by a name in its certificate, regardless of its address.

export function peerName({ cluster, datacenter }: { readonly cluster: string; readonly datacenter: string }): string {
  return `kvorum://${encodeURIComponent(cluster)}/${datacenter}`;
}

/** @param alternativeNames of a certificate, as Node writes them: a comma within a name is escaped */
export function hasPeerName(alternativeNames: string | undefined, name: string): boolean {
  return (alternativeNames ?? "").split(", ").includes(`URI:${name}`);
}
