// Call sites of the SDK: the playground does not record them.
export const PRELOAD_SUFFIX = "";
export const MAP_STACK: symbol = Symbol();

export function captureCallSite(): () => { readonly frames: readonly string[]; readonly library?: undefined } {
  return () => ({ frames: [] });
}

export function callSiteOfStack(): { readonly frames: readonly string[] } {
  return { frames: [] };
}

export function isCalledByApplication(): boolean {
  return false;
}

export function isApplicationSite(): boolean {
  return false;
}
