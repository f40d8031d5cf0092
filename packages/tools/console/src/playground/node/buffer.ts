// A browser shim for Node's Buffer: only the string conversions that the SDK and the histograms use.
type Encoding = "latin1" | "utf16le" | "base64" | "base64url";

class BrowserBuffer extends Uint8Array<ArrayBuffer> {
  write(text: string, encoding: Encoding): void {
    this.set(bufferFrom(text, encoding));
  }

  override toString(encoding: Encoding = "latin1"): string {
    const text = Array.from(this, (byte) => String.fromCharCode(byte)).join("");
    switch (encoding) {
      case "latin1":
        return text;
      case "utf16le":
        return Array.from(new Uint16Array(this.slice().buffer), (unit) => String.fromCharCode(unit)).join("");
      case "base64":
        return btoa(text);
      case "base64url":
        return btoa(text).replaceAll("+", "-").replaceAll("/", "_").replace(/=+$/u, "");
    }
  }
}

function bufferFrom(data: string | Uint8Array | ArrayBuffer, start?: number | Encoding, length?: number): Uint8Array {
  if (data instanceof ArrayBuffer) {
    return new BrowserBuffer(data, Number(start ?? 0), length);
  }
  if (typeof data !== "string") {
    return BrowserBuffer.from(data);
  }
  if (start === "utf16le") {
    return new BrowserBuffer(Uint16Array.from(data.split(""), (unit) => unit.charCodeAt(0)).buffer);
  }
  const text = start === "latin1" ? data : atob(data.replaceAll("-", "+").replaceAll("_", "/"));
  return BrowserBuffer.from(text, (character: string) => character.charCodeAt(0));
}

Object.assign(globalThis, { Buffer: { from: bufferFrom } });
