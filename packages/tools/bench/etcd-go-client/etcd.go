// etcd as a store, through its own client.
package main

import (
	"context"

	clientv3 "go.etcd.io/etcd/client/v3"
)

type etcdStore struct{ client *clientv3.Client }

func (e etcdStore) put(rows ...row) {
	if len(rows) == 1 {
		must(e.client.Put(context.Background(), rows[0].key, rows[0].value))
		return
	}
	puts := make([]clientv3.Op, len(rows))
	for i, r := range rows {
		puts[i] = clientv3.OpPut(r.key, r.value)
	}
	must(e.client.Txn(context.Background()).Then(puts...).Commit())
}

func (e etcdStore) get(key string) string {
	value, _ := e.read(key)
	return value
}

func (e etcdStore) read(key string) (value string, revision int64) {
	for _, found := range must(e.client.Get(context.Background(), key)).Kvs {
		value, revision = string(found.Value), found.ModRevision
	}
	return
}

func (e etcdStore) list(start, end string, limit int) (rows []row) {
	page := must(e.client.Get(context.Background(), start, clientv3.WithRange(end), clientv3.WithLimit(int64(limit))))
	for _, found := range page.Kvs {
		rows = append(rows, row{string(found.Key), string(found.Value)})
	}
	return
}

func (e etcdStore) checkAndSet(key string, change func(string) string) bool {
	value, revision := e.read(key)
	unchanged := clientv3.Compare(clientv3.ModRevision(key), "=", revision)
	return must(e.client.Txn(context.Background()).If(unchanged).Then(clientv3.OpPut(key, change(value))).Commit()).Succeeded
}

func (e etcdStore) watch(key string) func() string {
	responses := e.client.Watch(context.Background(), key, clientv3.WithCreatedNotify())
	<-responses
	return func() string {
		events := (<-responses).Events
		return string(events[len(events)-1].Kv.Value)
	}
}
