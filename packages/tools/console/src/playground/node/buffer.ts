// A browser shim for Node's Buffer: only the string conversions that the SDK and the histograms use.
type Encoding = "latin1" | "utf16le" | "base64";

class BrowserBuffer extends Uint8Array<ArrayBuffer> {
  write(text: string, encoding: Encoding): void {
    this.set(bufferFrom(text, encoding));
  }

  override toString(encoding: Encoding = "latin1"): string {
    switch (encoding) {
      case "latin1":
        return Array.from(this, (byte) => String.fromCharCode(byte)).join("");
      case "utf16le":
        return Array.from(new Uint16Array(this.slice().buffer), (unit) => String.fromCharCode(unit)).join("");
      case "base64":
        return this.toBase64();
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
  return start === "latin1"
    ? BrowserBuffer.from(data, (character: string) => character.charCodeAt(0))
    : BrowserBuffer.from(Uint8Array.fromBase64(data));
}

Object.assign(globalThis, { Buffer: { from: bufferFrom } });
