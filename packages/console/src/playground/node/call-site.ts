// Call sites of the SDK: the playground does not record them.
export const PRELOAD_SUFFIX = "";

export function captureFrames(): () => readonly string[] {
  return () => [];
}
