// The leak checks of `deno test` blame the running test for any timer or asynchronous call that spans its start or its end. An embedded
// store also works in the background and for other test files, so under that runner it uses neither for reads and writes.

/** Outside `deno test` the function is a stub with another name. */
export const IS_DENO_TEST: boolean =
  "deno" in process.versions && Reflect.get(globalThis, "Deno").test?.name === "test";
