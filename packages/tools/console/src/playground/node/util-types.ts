// node:util/types for a browser, where all values come from one realm.
export const isArrayBuffer = (value: unknown): boolean => value instanceof ArrayBuffer;
export const isDate = (value: unknown): boolean => value instanceof Date;
export const isMap = (value: unknown): boolean => value instanceof Map;
export const isNativeError = (value: unknown): boolean => value instanceof Error;
export const isRegExp = (value: unknown): boolean => value instanceof RegExp;
export const isSet = (value: unknown): boolean => value instanceof Set;
export const isBoxedPrimitive = (value: unknown): boolean =>
  [Number, String, Boolean, BigInt, Symbol].some((box) => value instanceof box);
/** A browser cannot tell. */
export const isProxy = (): boolean => false;
