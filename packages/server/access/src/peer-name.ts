// A datacenter is identified by a name in its certificate, regardless of its address.

export function peerName({ cluster, datacenter }: { readonly cluster: string; readonly datacenter: string }): string {
  return `kvorum://${encodeURIComponent(cluster)}/${datacenter}`;
}

/** @param alternativeNames a certificate's SANs in Node's format, which escapes commas within a name */
export function hasPeerName(alternativeNames: string | undefined, name: string): boolean {
  return (alternativeNames ?? "").split(", ").includes(`URI:${name}`);
}
