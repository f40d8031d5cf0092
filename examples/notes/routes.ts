// The pages and forms of the notes application.
import { createNote, getNote, getWordCount, likeNote, listNotes, type Note } from "./db.ts";

export async function handle(request: Request): Promise<Response> {
  const { pathname } = new URL(request.url);
  const [, id, action = ""] = /^\/notes\/([^/]+)(\/like)?$/.exec(pathname) ?? [];
  switch (`${request.method} ${id === undefined ? pathname : `/notes/:id${action}`}`) {
    case "GET /":
      return redirect("/notes");
    case "GET /notes": {
      const notes = await listNotes();
      return page(`<form method="post"><input name="text" aria-label="Note" required> <button>Add</button></form>
        ${notes.map(noteHtml).join("")}`);
    }
    case "POST /notes": {
      const text = new URLSearchParams(await request.text()).get("text") ?? "";
      const note = await getNote(await createNote(text));
      return note === null ? page("<p>Saved, but the note was not found.</p>", 404) : page(noteHtml(note), 201);
    }
    case "GET /notes/:id": {
      const [note, words] = await Promise.all([getNote(id), getWordCount(id)]);
      return note === null ? notFound() : page(`${noteHtml(note)}<p>Words: ${words ?? "not counted yet"}</p>`);
    }
    case "POST /notes/:id/like":
      return (await likeNote(id)) === null ? notFound() : redirect(`/notes/${id}`);
    default:
      return notFound();
  }
}

function noteHtml({ id, text, likes }: Note): string {
  const escaped = text.replace(/[&<>]/g, (character) => `&#${character.charCodeAt(0)};`);
  return `<form method="post" action="/notes/${id}/like">
    <p><a href="/notes/${id}">${escaped}</a> <button>Like (${likes})</button></p></form>`;
}

function page(body: string, status = 200): Response {
  const heading = `<h1><a href="/notes">Notes</a> in ${Deno.env.get("DENO_REGION") ?? "one region"}</h1>`;
  const headers = { "content-type": "text/html; charset=utf-8" };
  return new Response(`<!doctype html><html lang="en"><title>Notes</title>${heading}${body}`, { status, headers });
}

function notFound(): Response {
  return page("<p>Not found.</p>", 404);
}

function redirect(location: string): Response {
  return new Response(null, { status: 303, headers: { location } });
}
