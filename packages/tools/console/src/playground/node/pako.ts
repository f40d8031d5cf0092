// hdr-histogram-js compresses a histogram with pako where it finds no zlib. In the playground, the simulated nodes and the readers of
// their histograms share one worker, so the bytes stay uncompressed, and the download needs no compression library.
export function deflate(bytes: Uint8Array): Uint8Array {
  return bytes;
}

export function inflate(bytes: Uint8Array): Uint8Array {
  return bytes;
}
