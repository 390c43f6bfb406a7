// The scenario with franz-go's packages kgo and kadm.
package main

import (
	"context"
	"fmt"
	"sync/atomic"
	"time"

	. "clients/scenario"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
)

var (
	ctx       = context.Background()
	fromStart = kgo.ConsumeResetOffset(kgo.NewOffset().AtStart())
	codecs    = map[string]kgo.CompressionCodec{
		"none":   kgo.NoCompression(),
		"gzip":   kgo.GzipCompression(),
		"snappy": kgo.SnappyCompression(),
		"lz4":    kgo.Lz4Compression(),
		"zstd":   kgo.ZstdCompression(),
	}
)

func newClient(options ...kgo.Opt) *kgo.Client {
	return Must(kgo.NewClient(append(options, kgo.SeedBrokers(Brokers...))...))
}

func poll(client *kgo.Client, timeout time.Duration) []*kgo.Record {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return client.PollFetches(limited).Records()
}

type member struct {
	*kgo.Client
	partitions atomic.Int64
}

func (m *member) onAssigned(_ context.Context, _ *kgo.Client, assigned map[string][]int32) {
	m.partitions.Store(int64(len(assigned[Topic])))
}

func (m *member) Poll() (deliveries []Delivery) {
	for _, message := range poll(m.Client, 100*time.Millisecond) {
		record := Record{Key: string(message.Key), Value: string(message.Value), Timestamp: message.Timestamp.UnixMilli()}
		for i, header := range message.Headers {
			record.Headers[i] = Header{Key: header.Key, Value: string(header.Value)}
		}
		deliveries = append(deliveries, Delivery{Record: record, Partition: int(message.Partition)})
	}
	return deliveries
}

func (m *member) HasItsShare() bool {
	return m.partitions.Load() == 2
}

func (m *member) Commit() {
	Check(m.CommitUncommittedOffsets(ctx))
}

type library struct {
	admin *kadm.Client
}

func (l library) CreateTopics() {
	configs := map[string]*string{"retention.ms": kadm.StringPtr(OneDay)}
	Must(l.admin.CreateTopic(ctx, Partitions, int16(ReplicationFactor), configs, Topic))
	Must(l.admin.CreateTopic(ctx, TransactionPartitions, int16(ReplicationFactor), nil, TransactionTopic))
}

func (l library) PartitionCount() int {
	return len(Must(l.admin.ListTopics(ctx, Topic))[Topic].Partitions)
}

func (library) Produce(codec string, records []Record) {
	client := newClient(kgo.DefaultProduceTopic(Topic), kgo.ProducerBatchCompression(codecs[codec]))
	defer client.Close()
	var messages []*kgo.Record
	for _, record := range records {
		message := &kgo.Record{Key: []byte(record.Key), Value: []byte(record.Value), Timestamp: time.UnixMilli(record.Timestamp)}
		for _, header := range record.Headers {
			message.Headers = append(message.Headers, kgo.RecordHeader{Key: header.Key, Value: []byte(header.Value)})
		}
		messages = append(messages, message)
	}
	Check(client.ProduceSync(ctx, messages...).FirstErr())
	lastOffsets := map[int32]int64{}
	for _, message := range messages {
		if last, ok := lastOffsets[message.Partition]; ok && message.Offset <= last {
			panic(fmt.Sprintf("the offsets of partition %d do not rise", message.Partition))
		}
		lastOffsets[message.Partition] = message.Offset
	}
}

func (library) Join() Member {
	m := &member{}
	m.Client = newClient(kgo.ConsumerGroup(Group), kgo.ConsumeTopics(Topic), fromStart, kgo.DisableAutoCommit(),
		kgo.HeartbeatInterval(Heartbeat), kgo.Balancers(kgo.RangeBalancer()), kgo.OnPartitionsAssigned(m.onAssigned))
	return m
}

func (l library) Lag() int64 {
	return Must(l.admin.Lag(ctx, Group))[Group].Lag.Total()
}

func (l library) TimestampsAround(timestamp int64) (int64, int64) {
	found := Must(l.admin.ListOffsetsAfterMilli(ctx, timestamp, Topic))[Topic][0]
	start := map[string]map[int32]kgo.Offset{Topic: {0: kgo.NewOffset().At(found.Offset - 1)}}
	client := newClient(kgo.ConsumePartitions(start))
	defer client.Close()
	var records []*kgo.Record
	Until("two records are read", func() bool {
		records = append(records, poll(client, time.Second)...)
		return len(records) >= 2
	})
	return records[0].Timestamp.UnixMilli(), records[1].Timestamp.UnixMilli()
}

func (library) RunTransactions(transactions []Transaction) {
	client := newClient(kgo.TransactionalID(TransactionalID), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	defer client.Close()
	for _, transaction := range transactions {
		Check(client.BeginTransaction())
		var records []*kgo.Record
		for i, value := range transaction.Values {
			partition := int32(i % TransactionPartitions)
			records = append(records, &kgo.Record{Topic: TransactionTopic, Partition: partition, Value: []byte(value)})
		}
		Check(client.ProduceSync(ctx, records...).FirstErr())
		Check(client.EndTransaction(ctx, kgo.TransactionEndTry(transaction.Commits)))
	}
}

func (library) ReadTransactions(onlyCommitted bool) (values []string) {
	level := kgo.ReadUncommitted()
	if onlyCommitted {
		level = kgo.ReadCommitted()
	}
	client := newClient(kgo.ConsumeTopics(TransactionTopic), fromStart, kgo.FetchIsolationLevel(level))
	defer client.Close()
	for records := poll(client, Quiet); len(records) > 0; records = poll(client, Quiet) {
		for _, record := range records {
			values = append(values, string(record.Value))
		}
	}
	return values
}

func (l library) Retention() string {
	for _, config := range Must(l.admin.DescribeTopicConfigs(ctx, Topic))[0].Configs {
		if config.Key == "retention.ms" {
			return *config.Value
		}
	}
	panic("the topic has no retention.ms")
}

func (l library) SetRetention(value string) {
	Must(l.admin.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Op: kadm.SetConfig, Name: "retention.ms", Value: &value}}, Topic))
}

func (l library) DeleteTopics(topics []string) {
	Must(l.admin.DeleteTopics(ctx, topics...))
}

func (l library) ListTopics() []string {
	return Must(l.admin.ListTopics(ctx)).Names()
}

func main() {
	Run(library{admin: kadm.NewClient(newClient())})
}
