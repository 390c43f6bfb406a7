package main

import (
	"context"
	"sync"
	"time"

	. "clients/scenario"
	"github.com/IBM/sarama"
)

// member keeps the messages that sarama's goroutines deliver, until Poll takes them.
type member struct {
	group   sarama.ConsumerGroup
	cancel  context.CancelFunc
	running sync.WaitGroup

	lock       sync.Mutex
	messages   []*sarama.ConsumerMessage
	partitions int
}

func (library) Join() Member {
	ctx, cancel := context.WithCancel(context.Background())
	m := &member{group: Must(sarama.NewConsumerGroup(Brokers, Group, newConfig())), cancel: cancel}
	m.running.Go(func() {
		// Consume returns at each rebalance.
		for ctx.Err() == nil {
			if err := m.group.Consume(ctx, []string{Topic}, m); err != nil {
				return
			}
		}
	})
	return m
}

func (m *member) Setup(session sarama.ConsumerGroupSession) error {
	m.lock.Lock()
	defer m.lock.Unlock()
	m.partitions = len(session.Claims()[Topic])
	return nil
}

func (m *member) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for {
		select {
		case message, ok := <-claim.Messages():
			if !ok {
				return nil
			}
			session.MarkMessage(message, "")
			m.lock.Lock()
			m.messages = append(m.messages, message)
			m.lock.Unlock()
		case <-session.Context().Done():
			return nil
		}
	}
}

func (m *member) Cleanup(session sarama.ConsumerGroupSession) error {
	session.Commit()
	return nil
}

func (m *member) Poll() (deliveries []Delivery) {
	time.Sleep(20 * time.Millisecond)
	m.lock.Lock()
	defer m.lock.Unlock()
	for _, message := range m.messages {
		record := Record{Key: string(message.Key), Value: string(message.Value), Timestamp: message.Timestamp.UnixMilli()}
		for i, header := range message.Headers {
			record.Headers[i] = Header{Key: string(header.Key), Value: string(header.Value)}
		}
		deliveries = append(deliveries, Delivery{Record: record, Partition: int(message.Partition)})
	}
	m.messages = nil
	return deliveries
}

func (m *member) HasItsShare() bool {
	m.lock.Lock()
	defer m.lock.Unlock()
	return m.partitions == 2
}

// Commit leaves the work to Cleanup, which runs at each rebalance and during Close.
func (m *member) Commit() {}

func (m *member) Close() {
	m.cancel()
	m.running.Wait()
	Check(m.group.Close())
}
