package scenario

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const (
	recordsPerCodec = 10_000
	twoDays         = "172800000"
)

// Run runs all steps that the library can.
func Run(library Library) {
	step("create-topic", func() { createTopic(library) })
	for _, codec := range codecs {
		step("produce-"+codec, func() { library.Produce(codec, makeRecords(codec, 0, recordsPerCodec)) })
	}
	step("consume-group", func() { consumeGroup(library) })
	step("resume", func() { resume(library) })
	step("lag", func() { lag(library) })
	step("seek-timestamp", func() { seekTimestamp(library) })
	if transactional, ok := library.(Transactional); ok {
		step("transaction", func() { transaction(transactional) })
	}
	step("config", func() { config(library) })
	step("delete-topic", func() { deleteTopic(library) })
}

func makeRecords(label string, from, to int) (records []Record) {
	for number := from; number < to; number++ {
		records = append(records, makeRecord(label, number))
	}
	return records
}

func createTopic(library Library) {
	library.CreateTopics()
	Equal(Partitions, library.PartitionCount(), "partitions")
}

func consumeGroup(library Library) {
	produced := len(codecs) * recordsPerCodec
	seen := recordSet{}
	first := library.Join()
	defer first.Close()
	seen.readAtLeast(1000, first)
	first.Commit()
	second := library.Join()
	defer second.Close()
	Until("two members share the partitions and read all", func() bool {
		seen.poll(first)
		seen.poll(second)
		return first.HasItsShare() && second.HasItsShare() && len(seen) >= produced
	})

	library.Produce("none", makeRecords(extra, 0, 1000))
	partitionsRead := map[Member]map[int]bool{first: {}, second: {}}
	Until("the members read the new records", func() bool {
		for member, partitions := range partitionsRead {
			for _, delivery := range seen.poll(member) {
				partitions[delivery.Partition] = true
			}
		}
		return len(seen) >= produced+1000
	})
	Equal(produced+1000, len(seen), "records")
	for member, partitions := range partitionsRead {
		member.Commit()
		Equal(2, len(partitions), "partitions from which a member has read new records")
	}
}

func resume(library Library) {
	records := makeRecords(extra, 1000, 1100)
	library.Produce("none", records)
	seen := recordSet{}
	member := library.Join()
	defer member.Close()
	seen.readAtLeast(len(records), member)
	for end := time.Now().Add(500 * time.Millisecond); time.Now().Before(end); {
		seen.poll(member)
	}
	member.Commit()
	Equal(len(records), len(seen), "records after the committed offsets")
	for _, record := range records {
		expect(seen[record], "the new records are read")
	}
}

func lag(library Library) {
	library.Produce("none", makeRecords(extra, 1100, 1150))
	Equal(50, library.Lag(), "lag")
}

func seekTimestamp(library Library) {
	timestamp := makeRecord("gzip", 5000).Timestamp
	before, found := library.TimestampsAround(timestamp)
	expect(before < timestamp, "the record before the offset is older than the time")
	expect(found >= timestamp, "the record at the offset is not older than the time")
}

func transaction(library Transactional) {
	values := func(word string) (values []string) {
		for number := range 100 {
			values = append(values, fmt.Sprint(word, number))
		}
		return values
	}
	library.RunTransactions([]Transaction{
		{Values: values("commit"), Commits: true},
		{Values: values("abort"), Commits: false},
		{Values: values("again"), Commits: true},
	})
	committed := library.ReadTransactions(true)
	Equal(200, len(committed), "committed records")
	for _, value := range committed {
		expect(!strings.HasPrefix(value, "abort"), "no aborted record is read")
	}
	Equal(300, len(library.ReadTransactions(false)), "records")
}

func config(library Library) {
	Equal(OneDay, library.Retention(), "retention.ms as created")
	library.SetRetention(twoDays)
	Until("retention.ms is altered", func() bool { return library.Retention() == twoDays })
}

func deleteTopic(library Library) {
	library.DeleteTopics([]string{Topic, TransactionTopic})
	Until("the topics are gone", func() bool {
		topics := library.ListTopics()
		return !slices.Contains(topics, Topic) && !slices.Contains(topics, TransactionTopic)
	})
}
