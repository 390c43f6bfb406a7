// Package scenario is the scenario of the matrix for a Go library, which implements Library and Member.
// The arguments of each program are BOOTSTRAP PREFIX REPLICATION_FACTOR.
package scenario

import (
	"os"
	"strconv"
	"strings"
	"time"
)

const (
	Partitions            = 4
	TransactionPartitions = 2
	OneDay                = "86400000"
	Heartbeat             = 500 * time.Millisecond
	// A topic is taken to be read to its end when no record has come for this long.
	Quiet = 2 * time.Second
)

var (
	Brokers           = strings.Split(os.Args[1], ",")
	Topic             = os.Args[2] + "-main"
	TransactionTopic  = os.Args[2] + "-txn"
	TransactionalID   = TransactionTopic + "-id"
	Group             = os.Args[2] + "-group"
	ReplicationFactor = Must(strconv.Atoi(os.Args[3]))
)

// Member is a consumer in Group that subscribes to Topic.
type Member interface {
	// Poll waits for a fraction of a second at most.
	Poll() []Delivery
	// HasItsShare tells whether the member has its part of the partitions in a group of two.
	HasItsShare() bool
	// Commit commits what Poll has returned, unless the member does so by itself before Close returns.
	Commit()
	Close()
}

// Library fails a step by a panic. Unless a method says otherwise, it is about Topic.
type Library interface {
	// CreateTopics creates Topic with a retention of OneDay, and TransactionTopic.
	CreateTopics()
	PartitionCount() int
	Produce(codec string, records []Record)
	Join() Member
	// Lag is that of Group.
	Lag() int64
	// TimestampsAround looks up the offset for a time in partition 0, and reads the records before and at that offset.
	TimestampsAround(timestamp int64) (before, found int64)
	Retention() string
	SetRetention(value string)
	DeleteTopics(topics []string)
	ListTopics() []string
}

// Transaction has values for TransactionTopic, which go to its partitions in turn.
type Transaction struct {
	Values  []string
	Commits bool
}

// Transactional is a Library that has a transactional producer.
type Transactional interface {
	RunTransactions(transactions []Transaction)
	// ReadTransactions returns all values of TransactionTopic.
	ReadTransactions(onlyCommitted bool) []string
}
