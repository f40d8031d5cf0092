// Starts a web worker. `emit` gets its messages, and the text of its error.
export function createWorker(url, emit) {
  const worker = new Worker(url, { type: "module" });
  worker.onmessage = ({ data }) => emit(data);
  worker.onerror = (event) => {
    event.preventDefault();
    emit(event.message.split(": ").at(-1));
  };
  return worker;
}
