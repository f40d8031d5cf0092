// How a translation between V8's format and JSON text leaves a value to the general path, from any depth.

/** Shared, because creating an error would cost more than the translation. */
const DECLINED = new Error("the value needs more than a translation");

export function decline(): never {
  throw DECLINED;
}

export function declineUnless(condition: boolean): asserts condition {
  if (!condition) {
    decline();
  }
}
