// Throttles a signal to a rate that can be read.
import { effect, type ReadonlySignal, useSignal } from "@preact/signals";
import { useEffect } from "preact/hooks";

export function useThrottled<T>(source: ReadonlySignal<T>, everyMs: number): ReadonlySignal<T> {
  const throttled = useSignal(source.peek());
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const take = (): void => {
      timer = undefined;
      throttled.value = source.peek();
    };
    const end = effect(() => {
      if (source.value !== throttled.peek()) {
        timer ??= setTimeout(take, everyMs);
      }
    });
    return () => {
      end();
      clearTimeout(timer);
    };
  }, [source, throttled, everyMs]);
  return throttled;
}
