// The data layer of a small Deno KV application, with three mistakes that do not show on one machine.

export interface Note {
  readonly id: string;
  readonly text: string;
  readonly likes: number;
}

const kv = await Deno.openKv();

export async function createNote(text: string, id: string = crypto.randomUUID().slice(-12)): Promise<string> {
  await kv
    .atomic()
    .set(["note", id], { id, text, likes: 0 })
    .set(["note_by_time", Date.now(), id], id)
    .enqueue({ id, text })
    .commit();
  return id;
}

/** Mistake: right after createNote(), the nearest replica may not have the note yet. */
export async function getNote(id: string): Promise<Note | null> {
  return (await kv.get<Note>(["note", id], { consistency: "eventual" })).value;
}

/** Mistake: one round trip for the index, then one more per note (N+1). */
export async function listNotes(): Promise<Note[]> {
  const notes: Note[] = [];
  for await (const { value: id } of kv.list<string>({ prefix: ["note_by_time"] }, { reverse: true, limit: 10 })) {
    const { value } = await kv.get<Note>(["note", id]);
    if (value !== null) {
      notes.push(value);
    }
  }
  return notes;
}

/** Mistake: the write does not check the versionstamp, so one of two concurrent likes is lost. */
export async function likeNote(id: string): Promise<number | null> {
  const { value: note } = await kv.get<Note>(["note", id]);
  if (note === null) {
    return null;
  }
  await kv.set(["note", id], { ...note, likes: note.likes + 1 });
  return note.likes + 1;
}

export async function getWordCount(id: string): Promise<number | null> {
  return (await kv.get<number>(["word_count", id], { consistency: "eventual" })).value;
}

/** The handler is idempotent, because a message may be delivered twice. */
export function countWordsInBackground(): Promise<void> {
  return kv.listenQueue(async ({ id, text }: Pick<Note, "id" | "text">) => {
    await kv.set(["word_count", id], text.match(/\S+/g)?.length ?? 0);
  });
}

/** Every copy of the application tries this at its start. The check lets only the first one succeed. */
export async function seedNotes(): Promise<void> {
  const seed = kv.atomic();
  seed.check({ key: ["seeded"], versionstamp: null }).set(["seeded"], true);
  for (let n = 1; n <= 10; n++) {
    const id = `${n}`;
    seed.set(["note", id], { id, text: `Sample note ${n}`, likes: 0 });
    seed.set(["note_by_time", n, id], id).set(["word_count", id], 3);
  }
  await seed.commit();
}
