"""A short kvorum client on the stubs of proto/. Keys are tuples of strings, values are bytes, and queue messages are strings.

Usage: python client.py [HOST:PORT]
"""

import itertools
import os
import sys
import time

import grpc
from kvorum.v1 import kv_pb2 as pb
from kvorum.v1 import kv_pb2_grpc

DEADLINE_S = 5
ATTEMPTS_MAX = 10
RETRY_PAUSE_S = 0.5
TRANSIENT = {grpc.StatusCode.UNAVAILABLE, grpc.StatusCode.DEADLINE_EXCEEDED, grpc.StatusCode.ABORTED}


class Client:
    """For one thread: it has one commit in flight at a time."""

    def __init__(self, channel):
        self._stub = kv_pb2_grpc.KvStub(channel)
        self._client_id = os.urandom(16)
        self._sequences = itertools.count(1)

    def set(self, key, data):
        value = pb.Value(encoding=pb.VALUE_ENCODING_BYTES, data=data)
        self._commit(mutations=[pb.Mutation(set=pb.SetMutation(key=pb.Key(encoded=encode_key(key)), value=value))])

    def get(self, key, consistency=pb.CONSISTENCY_STRONG):
        request = pb.SnapshotReadRequest(keys=[pb.Key(encoded=encode_key(key))], consistency=consistency)
        [result] = retry(self._stub.SnapshotRead, request).keys
        return result.entry.value.data if result.HasField("entry") else None

    def list(self, prefix):
        start, end = encode_key(prefix) + b"\x00", encode_key(prefix) + b"\xff"
        while True:
            request = pb.SnapshotReadRequest(ranges=[pb.ReadRange(start=pb.Key(encoded=start), end=pb.Key(encoded=end))])
            [page] = retry(self._stub.SnapshotRead, request).ranges
            for entry in page.entries:
                yield tuple(getattr(part, part.WhichOneof("part")) for part in entry.key_parts.parts), entry.value.data
            if not page.more:
                return
            start = page.entries[-1].key + b"\x00"

    def enqueue(self, text):
        self._commit(enqueues=[pb.Enqueue(payload=encode_v8_string(text))])

    def handle_next(self, handler):
        """Waits for one message. A handler that takes longer than the 5 s lease must call KeepMessages meanwhile."""
        deliveries = []
        while not deliveries:
            deliveries = retry(self._stub.TakeMessages, pb.TakeMessagesRequest()).deliveries
        [delivery] = deliveries
        try:
            handler(decode_v8_string(delivery.payload))
        except Exception:
            retry(self._stub.FinishMessages, pb.FinishMessagesRequest(failed=[delivery.id]))
            raise
        retry(self._stub.FinishMessages, pb.FinishMessagesRequest(done=[delivery.id]))

    def _commit(self, **fields):
        # A write that failed with UNAVAILABLE may have been applied. With a commit id, its retry is not applied again.
        sequence = next(self._sequences)
        commit_id = pb.CommitId(client_id=self._client_id, sequence=sequence, finished_below=sequence)
        retry(self._stub.AtomicWrite, pb.AtomicWriteRequest(commit_id=commit_id, **fields))


def retry(method, request):
    for attempt in range(1, ATTEMPTS_MAX + 1):
        try:
            return method(request, timeout=DEADLINE_S)
        except grpc.RpcError as error:
            if error.code() not in TRANSIENT or attempt == ATTEMPTS_MAX:
                raise
            time.sleep(RETRY_PAUSE_S)


def encode_key(parts):
    return b"".join(b"\x02" + part.encode().replace(b"\x00", b"\x00\xff") + b"\x00" for part in parts)


def encode_v8_string(text):
    """JavaScript listeners expect V8's format: a header, a tag, the length as a varint, and the characters."""
    data = text.encode()
    length, varint = len(data), bytearray()
    while length >= 0x80:
        varint.append(length & 0x7F | 0x80)
        length >>= 7
    return b"\xff\x0fS" + varint + bytes([length]) + data


def decode_v8_string(payload):
    body = payload[2:].lstrip(b"\x00")  # V8 aligns two-byte strings with zeros
    encoding = {b"S": "utf-8", b'"': "latin-1", b"c": "utf-16-le"}.get(body[:1])
    if encoding is None:
        raise ValueError(f"expected a V8 string, found {payload[:8].hex()}")
    varint_end = next(i for i in range(1, len(body)) if body[i] < 0x80)
    return body[varint_end + 1 :].decode(encoding)


def main(address="127.0.0.1:7400"):
    with grpc.insecure_channel(address) as channel:
        kv = Client(channel)
        kv.set(("users", "ada"), b"London")
        kv.set(("users", "grace"), b"New York")
        print("strong read:", kv.get(("users", "ada")))
        print("eventual read:", kv.get(("users", "ada"), pb.CONSISTENCY_EVENTUAL))
        for key, value in kv.list(("users",)):
            print("listed:", key, value)
        kv.enqueue("welcome ada")
        kv.handle_next(lambda message: print("handled:", message))


if __name__ == "__main__":
    main(*sys.argv[1:])
