// The scenario with IBM/sarama.
package main

import (
	"maps"
	"slices"
	"time"

	. "clients/scenario"
	"github.com/IBM/sarama"
)

var codecs = map[string]sarama.CompressionCodec{
	"none":   sarama.CompressionNone,
	"gzip":   sarama.CompressionGZIP,
	"snappy": sarama.CompressionSnappy,
	"lz4":    sarama.CompressionLZ4,
	"zstd":   sarama.CompressionZSTD,
}

func newConfig() *sarama.Config {
	config := sarama.NewConfig()
	config.Version = sarama.V4_0_0_0
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	config.Consumer.Offsets.AutoCommit.Enable = false
	config.Consumer.Group.Heartbeat.Interval = Heartbeat
	return config
}

func newProducerConfig() *sarama.Config {
	config := newConfig()
	config.Producer.Return.Successes = true
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Idempotent = true
	config.Net.MaxOpenRequests = 1
	return config
}

type library struct {
	admin sarama.ClusterAdmin
}

func (l library) createTopic(name string, partitions int32, configs map[string]*string) {
	detail := &sarama.TopicDetail{NumPartitions: partitions, ReplicationFactor: int16(ReplicationFactor), ConfigEntries: configs}
	Check(l.admin.CreateTopic(name, detail, false))
}

func (l library) CreateTopics() {
	retention := OneDay
	l.createTopic(Topic, Partitions, map[string]*string{"retention.ms": &retention})
	l.createTopic(TransactionTopic, TransactionPartitions, nil)
	Until("the topic is in the metadata", func() bool { return l.PartitionCount() > 0 })
}

func (l library) PartitionCount() int {
	return len(Must(l.admin.DescribeTopics([]string{Topic}))[0].Partitions)
}

func producerMessage(record Record) *sarama.ProducerMessage {
	message := &sarama.ProducerMessage{
		Topic:     Topic,
		Key:       sarama.StringEncoder(record.Key),
		Value:     sarama.StringEncoder(record.Value),
		Timestamp: time.UnixMilli(record.Timestamp),
	}
	for _, header := range record.Headers {
		message.Headers = append(message.Headers, sarama.RecordHeader{Key: []byte(header.Key), Value: []byte(header.Value)})
	}
	return message
}

func (library) Produce(codec string, records []Record) {
	config := newProducerConfig()
	config.Producer.Compression = codecs[codec]
	producer := Must(sarama.NewSyncProducer(Brokers, config))
	defer producer.Close()
	for chunk := range slices.Chunk(records, 1000) {
		var messages []*sarama.ProducerMessage
		for _, record := range chunk {
			messages = append(messages, producerMessage(record))
		}
		Check(producer.SendMessages(messages))
	}
}

func (l library) Lag() (lag int64) {
	client := Must(sarama.NewClient(Brokers, newConfig()))
	defer client.Close()
	partitions := Must(client.Partitions(Topic))
	committed := Must(l.admin.ListConsumerGroupOffsets(Group, map[string][]int32{Topic: partitions}))
	for _, partition := range partitions {
		lag += Must(client.GetOffset(Topic, partition, sarama.OffsetNewest)) - committed.GetBlock(Topic, partition).Offset
	}
	return lag
}

func (library) TimestampsAround(timestamp int64) (int64, int64) {
	client := Must(sarama.NewClient(Brokers, newConfig()))
	defer client.Close()
	offset := Must(client.GetOffset(Topic, 0, timestamp))
	consumer := Must(sarama.NewConsumerFromClient(client))
	reader := Must(consumer.ConsumePartition(Topic, 0, offset-1))
	before := <-reader.Messages()
	found := <-reader.Messages()
	Check(reader.Close())
	return before.Timestamp.UnixMilli(), found.Timestamp.UnixMilli()
}

func (library) RunTransactions(transactions []Transaction) {
	config := newProducerConfig()
	config.Producer.Transaction.ID = TransactionalID
	config.Producer.Partitioner = sarama.NewManualPartitioner
	producer := Must(sarama.NewSyncProducer(Brokers, config))
	defer producer.Close()
	for _, transaction := range transactions {
		Check(producer.BeginTxn())
		var messages []*sarama.ProducerMessage
		for i, value := range transaction.Values {
			messages = append(messages, &sarama.ProducerMessage{
				Topic:     TransactionTopic,
				Partition: int32(i % TransactionPartitions),
				Value:     sarama.StringEncoder(value),
			})
		}
		Check(producer.SendMessages(messages))
		if transaction.Commits {
			Check(producer.CommitTxn())
		} else {
			Check(producer.AbortTxn())
		}
	}
}

func readUntilQuiet(reader sarama.PartitionConsumer) (values []string) {
	for {
		select {
		case message := <-reader.Messages():
			values = append(values, string(message.Value))
		case <-time.After(Quiet):
			return values
		}
	}
}

func (library) ReadTransactions(onlyCommitted bool) (values []string) {
	config := newConfig()
	if onlyCommitted {
		config.Consumer.IsolationLevel = sarama.ReadCommitted
	}
	consumer := Must(sarama.NewConsumer(Brokers, config))
	defer consumer.Close()
	for partition := range int32(TransactionPartitions) {
		reader := Must(consumer.ConsumePartition(TransactionTopic, partition, sarama.OffsetOldest))
		values = append(values, readUntilQuiet(reader)...)
		Check(reader.Close())
	}
	return values
}

func (l library) Retention() string {
	resource := sarama.ConfigResource{Type: sarama.TopicResource, Name: Topic, ConfigNames: []string{"retention.ms"}}
	return Must(l.admin.DescribeConfig(resource))[0].Value
}

func (l library) SetRetention(value string) {
	changes := map[string]sarama.IncrementalAlterConfigsEntry{
		"retention.ms": {Operation: sarama.IncrementalAlterConfigsOperationSet, Value: &value},
	}
	Check(l.admin.IncrementalAlterConfig(sarama.TopicResource, Topic, changes, false))
}

func (l library) DeleteTopics(topics []string) {
	for _, topic := range topics {
		Check(l.admin.DeleteTopic(topic))
	}
}

func (l library) ListTopics() []string {
	return slices.Collect(maps.Keys(Must(l.admin.ListTopics())))
}

func main() {
	Run(library{admin: Must(sarama.NewClusterAdmin(Brokers, newConfig()))})
}
