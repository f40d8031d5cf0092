// Coordinates in a drawing's own units: x to the right, y downwards.

export interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly width: number;
  readonly height: number;
}

/** Enough digits for a drawing. */
export function roundTo100(value: number): number {
  return Math.round(value * 100) / 100;
}
