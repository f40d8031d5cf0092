// npx kvorum races races.ts
import * as db from "./db.ts";

db.countWordsInBackground();

export const setup = () => db.createNote("Buy milk", "1");

export const actions = {
  create: () => db.createNote("Call Ada"),
  like: () => db.likeNote("1"),
  read: () => db.getNote("1"),
  list: () => db.listNotes(),
};
