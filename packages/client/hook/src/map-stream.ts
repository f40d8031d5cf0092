// Unlike a TransformStream, this adds no buffer, which would give a slow reader of a watch one more outdated emission.

/** Ends or fails when `source` does, also while nothing is being read. */
export function mapStream<In, Out>(source: ReadableStream<In>, map: (chunk: In) => Out): ReadableStream<Out> {
  const reader = source.getReader();
  let pulled = Promise.resolve();
  let isCancelled = false;
  return new ReadableStream<Out>(
    {
      start(controller) {
        reader.closed
          .then(() => pulled)
          .then(
            () => isCancelled || controller.close(),
            (error) => controller.error(error),
          );
      },
      pull(controller) {
        pulled = reader.read().then(({ done, value }) => {
          if (!done && !isCancelled) {
            controller.enqueue(map(value));
          }
        });
        return pulled;
      },
      cancel() {
        isCancelled = true;
        return reader.cancel();
      },
    },
    { highWaterMark: 0 },
  );
}
