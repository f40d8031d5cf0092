// A web worker's end of its channel.
export const post = (data) => self.postMessage(data);
export const close = () => self.close();

export function listen(listener) {
  self.onmessage = ({ data }) => listener(data);
}
