package scenario

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// extra labels the records that later steps produce. The label of the others is their codec.
const extra = "extra"

var (
	codecs         = []string{"none", "gzip", "snappy", "lz4", "zstd"}
	labels         = append(slices.Clone(codecs), extra)
	firstTimestamp = time.Now().Add(-3 * time.Hour).UnixMilli()
)

// Header is a header of a record.
type Header struct {
	Key, Value string
}

// Record is the content of a record, which follows from its label and number.
type Record struct {
	Key, Value string
	Timestamp  int64
	Headers    [2]Header
}

// Delivery is a record that a consumer has read.
type Delivery struct {
	Record
	Partition int
}

func makeRecord(label string, number int) Record {
	return Record{
		Key:       fmt.Sprintf("key-%d", number%997),
		Value:     fmt.Sprintf("%s:%d:%s", label, number, strings.Repeat("x", 80)),
		Timestamp: firstTimestamp + int64(slices.Index(labels, label)*20_000+number),
		Headers:   [2]Header{{"label", label}, {"i", strconv.Itoa(number)}},
	}
}

// recordSet holds the distinct records that have been read.
type recordSet map[Record]bool

// poll checks the content of what the member gets, and returns the records that are new.
func (seen recordSet) poll(member Member) (unseen []Delivery) {
	for _, delivery := range member.Poll() {
		parts := strings.Split(delivery.Value, ":")
		Equal(makeRecord(parts[0], Must(strconv.Atoi(parts[1]))), delivery.Record, "record")
		if !seen[delivery.Record] {
			seen[delivery.Record] = true
			unseen = append(unseen, delivery)
		}
	}
	return unseen
}

func (seen recordSet) readAtLeast(count int, member Member) {
	Until(fmt.Sprintf("a member reads %d records", count), func() bool {
		seen.poll(member)
		return len(seen) >= count
	})
}
