// The scenario with segmentio/kafka-go, which has no transactional producer.
package main

import (
	"context"
	"time"

	. "clients/scenario"
	"github.com/segmentio/kafka-go"
)

var (
	ctx    = context.Background()
	codecs = map[string]kafka.Compression{"none": 0, "gzip": kafka.Gzip, "snappy": kafka.Snappy, "lz4": kafka.Lz4, "zstd": kafka.Zstd}
)

type member struct {
	reader  *kafka.Reader
	hasRead bool
}

func (m *member) fetch() (kafka.Message, error) {
	limited, cancel := context.WithTimeout(ctx, 300*time.Millisecond)
	defer cancel()
	return m.reader.FetchMessage(limited)
}

// Poll reads 1000 records at most, and commits them.
func (m *member) Poll() (deliveries []Delivery) {
	var messages []kafka.Message
	for range 1000 {
		message, err := m.fetch()
		if err != nil {
			break
		}
		record := Record{Key: string(message.Key), Value: string(message.Value), Timestamp: message.Time.UnixMilli()}
		for i, header := range message.Headers {
			record.Headers[i] = Header{Key: header.Key, Value: string(header.Value)}
		}
		deliveries = append(deliveries, Delivery{Record: record, Partition: message.Partition})
		messages = append(messages, message)
	}
	if len(messages) > 0 {
		m.hasRead = true
		Check(m.reader.CommitMessages(ctx, messages...))
	}
	return deliveries
}

// HasItsShare can only go by the records, because a reader does not tell its assignment.
func (m *member) HasItsShare() bool {
	return m.hasRead
}

// Commit has nothing to do after Poll.
func (m *member) Commit() {}

func (m *member) Close() {
	Check(m.reader.Close())
}

type library struct {
	client *kafka.Client
}

func (l library) CreateTopics() {
	configs := []kafka.ConfigEntry{{ConfigName: "retention.ms", ConfigValue: OneDay}}
	response := Must(l.client.CreateTopics(ctx, &kafka.CreateTopicsRequest{Topics: []kafka.TopicConfig{
		{Topic: Topic, NumPartitions: Partitions, ReplicationFactor: ReplicationFactor, ConfigEntries: configs},
		{Topic: TransactionTopic, NumPartitions: TransactionPartitions, ReplicationFactor: ReplicationFactor},
	}}))
	for _, err := range response.Errors {
		Check(err)
	}
	Until("the topic is in the metadata", func() bool { return l.PartitionCount() > 0 })
}

func (l library) PartitionCount() int {
	return len(Must(l.client.Metadata(ctx, &kafka.MetadataRequest{Topics: []string{Topic}})).Topics[0].Partitions)
}

func (library) Produce(codec string, records []Record) {
	writer := &kafka.Writer{
		Addr:         kafka.TCP(Brokers...),
		Topic:        Topic,
		Balancer:     &kafka.Hash{},
		BatchSize:    500,
		BatchTimeout: 5 * time.Millisecond,
		RequiredAcks: kafka.RequireAll,
		Compression:  codecs[codec],
	}
	var messages []kafka.Message
	for _, record := range records {
		message := kafka.Message{Key: []byte(record.Key), Value: []byte(record.Value), Time: time.UnixMilli(record.Timestamp)}
		for _, header := range record.Headers {
			message.Headers = append(message.Headers, kafka.Header{Key: header.Key, Value: []byte(header.Value)})
		}
		messages = append(messages, message)
	}
	Check(writer.WriteMessages(ctx, messages...))
	Check(writer.Close())
}

func (library) Join() Member {
	return &member{reader: kafka.NewReader(kafka.ReaderConfig{
		Brokers:           Brokers,
		GroupID:           Group,
		Topic:             Topic,
		StartOffset:       kafka.FirstOffset,
		HeartbeatInterval: Heartbeat,
		MaxWait:           100 * time.Millisecond,
		GroupBalancers:    []kafka.GroupBalancer{kafka.RangeGroupBalancer{}},
	})}
}

func (l library) Lag() (lag int64) {
	var partitions []int
	var lastOffsets []kafka.OffsetRequest
	for partition := range Partitions {
		partitions = append(partitions, partition)
		lastOffsets = append(lastOffsets, kafka.LastOffsetOf(partition))
	}
	committed := Must(l.client.OffsetFetch(ctx, &kafka.OffsetFetchRequest{GroupID: Group, Topics: map[string][]int{Topic: partitions}}))
	ends := Must(l.client.ListOffsets(ctx, &kafka.ListOffsetsRequest{Topics: map[string][]kafka.OffsetRequest{Topic: lastOffsets}}))
	for _, partition := range ends.Topics[Topic] {
		lag += partition.LastOffset
	}
	for _, partition := range committed.Topics[Topic] {
		lag -= partition.CommittedOffset
	}
	return lag
}

func (library) TimestampsAround(timestamp int64) (int64, int64) {
	reader := kafka.NewReader(kafka.ReaderConfig{Brokers: Brokers, Topic: Topic, Partition: 0})
	defer reader.Close()
	Check(reader.SetOffsetAt(ctx, time.UnixMilli(timestamp)))
	offset := reader.Offset()
	Check(reader.SetOffset(offset - 1))
	before := Must(reader.ReadMessage(ctx))
	found := Must(reader.ReadMessage(ctx))
	Equal(offset, found.Offset, "offset of the second record")
	return before.Time.UnixMilli(), found.Time.UnixMilli()
}

func (l library) Retention() string {
	resource := kafka.DescribeConfigRequestResource{
		ResourceType: kafka.ResourceTypeTopic,
		ResourceName: Topic,
		ConfigNames:  []string{"retention.ms"},
	}
	request := &kafka.DescribeConfigsRequest{Resources: []kafka.DescribeConfigRequestResource{resource}}
	described := Must(l.client.DescribeConfigs(ctx, request)).Resources[0]
	Check(described.Error)
	return described.ConfigEntries[0].ConfigValue
}

func (l library) SetRetention(value string) {
	change := kafka.IncrementalAlterConfigsRequestConfig{Name: "retention.ms", Value: value, ConfigOperation: kafka.ConfigOperationSet}
	resource := kafka.IncrementalAlterConfigsRequestResource{
		ResourceType: kafka.ResourceTypeTopic,
		ResourceName: Topic,
		Configs:      []kafka.IncrementalAlterConfigsRequestConfig{change},
	}
	request := &kafka.IncrementalAlterConfigsRequest{Resources: []kafka.IncrementalAlterConfigsRequestResource{resource}}
	Check(Must(l.client.IncrementalAlterConfigs(ctx, request)).Resources[0].Error)
}

func (l library) DeleteTopics(topics []string) {
	for _, err := range Must(l.client.DeleteTopics(ctx, &kafka.DeleteTopicsRequest{Topics: topics})).Errors {
		Check(err)
	}
}

func (l library) ListTopics() (names []string) {
	for _, topic := range Must(l.client.Metadata(ctx, &kafka.MetadataRequest{})).Topics {
		names = append(names, topic.Name)
	}
	return names
}

func main() {
	Run(library{client: &kafka.Client{Addr: kafka.TCP(Brokers...), Timeout: 20 * time.Second}})
}
