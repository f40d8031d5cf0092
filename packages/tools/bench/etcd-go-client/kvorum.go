// kvorum as a store, through the plain gRPC calls of proto/kvorum/v1/kv.proto. Messages are built by field number, so that the
// benchmark needs no code generator. A key is one string part.
package main

import (
	"context"
	"slices"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/encoding/protowire"
)

const (
	service       = "/kvorum.v1.Kv/"
	encodingBytes = 3
)

type kvorumStore struct{ connection *grpc.ClientConn }

func dialKvorum(address string) kvorumStore {
	plain := grpc.WithTransportCredentials(insecure.NewCredentials())
	return kvorumStore{must(grpc.NewClient(address, plain, grpc.WithDefaultCallOptions(grpc.ForceCodec(rawCodec{}))))}
}

func (k kvorumStore) put(rows ...row) {
	mutations := make([]message, len(rows))
	for i, r := range rows {
		mutations[i] = setMutation(r)
	}
	k.call("AtomicWrite", mutations...)
}

func (k kvorumStore) get(key string) string {
	return valueOf(k.read(key))
}

// Returns the Entry, which is empty for a missing key.
func (k kvorumStore) read(key string) message {
	return k.call("SnapshotRead", keyField(1, key)).first(1).first(1)
}

func (k kvorumStore) list(start, end string, limit int) (rows []row) {
	response := k.call("SnapshotRead", field(2, keyField(1, start), keyField(2, end), varint(3, limit)))
	for entry := range response.first(2).all(1) {
		key := entry.first(1)
		rows = append(rows, row{string(key[1 : len(key)-1]), valueOf(entry)})
	}
	return
}

func (k kvorumStore) checkAndSet(key string, change func(string) string) bool {
	entry := k.read(key)
	unchanged := field(1, keyField(1, key), field(2, entry.first(3)))
	versionstamp := k.call("AtomicWrite", unchanged, setMutation(row{key, change(valueOf(entry))})).first(2)
	return len(versionstamp) > 0
}

func (k kvorumStore) watch(key string) func() string {
	stream := must(k.connection.NewStream(context.Background(), &grpc.StreamDesc{ServerStreams: true}, service+"Watch"))
	check(stream.SendMsg(keyField(1, key)))
	check(stream.CloseSend())
	next := func() string {
		var response message
		check(stream.RecvMsg(&response))
		return valueOf(response.first(1).first(1))
	}
	next()
	return next
}

func (k kvorumStore) call(method string, fields ...message) (response message) {
	check(k.connection.Invoke(context.Background(), service+method, slices.Concat(fields...), &response))
	return
}

func keyField(number protowire.Number, key string) message {
	return field(number, field(1, message("\x02"+key+"\x00")))
}

func setMutation(r row) message {
	return field(2, field(1, keyField(1, r.key), field(2, varint(1, encodingBytes), field(2, message(r.value)))))
}

func valueOf(entry message) string {
	return string(entry.first(2).first(2))
}

// Encoded protobuf fields.
type message []byte

func field(number protowire.Number, parts ...message) message {
	size := 0
	for _, part := range parts {
		size += len(part)
	}
	head := protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.BytesType), uint64(size))
	return slices.Concat(append([]message{head}, parts...)...)
}

func varint(number protowire.Number, value int) message {
	return protowire.AppendVarint(protowire.AppendTag(nil, number, protowire.VarintType), uint64(value))
}

// Iterates over the length-delimited fields with this number.
func (m message) all(wanted protowire.Number) func(yield func(message) bool) {
	return func(yield func(message) bool) {
		for rest := m; len(rest) > 0; {
			number, _, size := protowire.ConsumeField(rest)
			if number == wanted {
				value, _ := protowire.ConsumeBytes(rest[protowire.SizeTag(number):])
				if !yield(value) {
					return
				}
			}
			rest = rest[size:]
		}
	}
}

func (m message) first(number protowire.Number) message {
	for found := range m.all(number) {
		return found
	}
	return nil
}

type rawCodec struct{}

func (rawCodec) Name() string                      { return "proto" }
func (rawCodec) Marshal(value any) ([]byte, error) { return value.(message), nil }
func (rawCodec) Unmarshal(data []byte, target any) error {
	*target.(*message) = slices.Clone(data)
	return nil
}
