export { decodeJsonKey } from "./decode-json-key.ts";
export { bytesFrom, decodeJsonValue } from "./decode-json-value.ts";
export { encodeJsonValue } from "./encode-json-value.ts";
export { excerpt } from "./excerpt.ts";
export { findForm, isJsonObject, type Json, type JsonObject } from "./json-form.ts";
export { findJson, parseJson } from "./parse-json.ts";
export { readableValueToJson, storedKeyToJson, storedValueFromJson, storedValueToJsonText } from "./stored-json.ts";
