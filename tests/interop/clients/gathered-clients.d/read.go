// read LIBRARY BOOTSTRAP TOPIC COUNT: prints the values of all records, until there are COUNT and no more within two seconds.
package main

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
)

var broker, topic = os.Args[2], os.Args[3]

func check(err error) {
	if err != nil {
		panic(err)
	}
}

func franz(values chan<- []byte) {
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.ConsumeTopics(topic), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()))
	check(err)
	for {
		client.PollFetches(context.Background()).EachRecord(func(record *kgo.Record) { values <- record.Value })
	}
}

func readSarama(values chan<- []byte) {
	consumer, err := sarama.NewConsumer([]string{broker}, nil)
	check(err)
	partitions, err := consumer.Partitions(topic)
	check(err)
	for _, partition := range partitions {
		reader, err := consumer.ConsumePartition(topic, partition, sarama.OffsetOldest)
		check(err)
		go func() {
			for message := range reader.Messages() {
				values <- message.Value
			}
		}()
	}
}

func main() {
	left, err := strconv.Atoi(os.Args[4])
	check(err)
	values := make(chan []byte)
	go map[string]func(chan<- []byte){"franz-go": franz, "sarama": readSarama}[os.Args[1]](values)
	for {
		patience := time.Minute
		if left <= 0 {
			patience = 2 * time.Second
		}
		select {
		case value := <-values:
			fmt.Println(string(value))
			left--
		case <-time.After(patience):
			return
		}
	}
}
