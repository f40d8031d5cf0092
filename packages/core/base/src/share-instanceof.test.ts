import { expect, test } from "vitest";
import { shareInstanceof } from "./share-instanceof.ts";

function loadCopy() {
  class Parent {}
  class Child extends Parent {}
  class Unshared extends Parent {}
  shareInstanceof(Parent, "Parent");
  shareInstanceof(Child, "Child");
  return { Parent, Child, Unshared };
}

const [ours, theirs] = [loadCopy(), loadCopy()];
const classesOf = (value: unknown): readonly string[] =>
  Object.entries(ours).flatMap(([name, type]) => (value instanceof type ? [name] : []));

test("shareInstanceof: an instance of another copy belongs to its class and its superclasses", () => {
  expect(classesOf(new theirs.Parent())).toEqual(["Parent"]);
  expect(classesOf(new theirs.Child())).toEqual(["Parent", "Child"]);
});

test("shareInstanceof: a subclass that is not shared has only its own instances", () => {
  expect(classesOf(new ours.Unshared())).toEqual(["Parent", "Unshared"]);
  expect(classesOf(new theirs.Unshared())).toEqual(["Parent"]);
});

test("shareInstanceof: primitives, plain copies and the prototype are not instances", () => {
  expect([null, undefined, 1n, "", { ...new ours.Parent() }, ours.Parent.prototype].flatMap(classesOf)).toEqual([]);
});
