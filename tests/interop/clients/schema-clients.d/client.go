// The client of schema-clients with franz-go. Its package sr leaves the encoding to the program.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sr"
)

const topic = "franz-go-json"

var ctx = context.Background()

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func write(registry *sr.Client, version int) any {
	properties, record := `"id": {"type": "integer"}`, map[string]any{"id": version}
	if version == 3 {
		properties = `"id": {"type": "string"}`
	}
	if version > 1 {
		properties, record["note"] = properties+`, "note": {"type": "string"}`, "new"
	}
	schema := sr.Schema{Type: sr.TypeJSON, Schema: fmt.Sprintf(`{"additionalProperties": false, "properties": {%s}}`, properties)}
	verdict := must(registry.CheckCompatibility(ctx, topic+"-value", -1, schema))
	created, err := registry.CreateSchema(ctx, topic+"-value", schema)
	if verdict.Is != (err == nil) {
		panic(fmt.Sprint("the check says ", verdict, ", and registering says ", err))
	}
	if err != nil {
		return err.Error()
	}
	var serde sr.Serde
	serde.Register(created.ID, record, sr.EncodeFn(json.Marshal))
	client := must(kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.AllowAutoTopicCreation()))
	must(client.ProduceSync(ctx, &kgo.Record{Topic: topic, Value: serde.MustEncode(record)}).First())
	return nil
}

func read(registry *sr.Client, count int) any {
	client := must(kgo.NewClient(kgo.SeedBrokers(os.Args[1]), kgo.ConsumeTopics(topic)))
	var records []json.RawMessage
	for len(records) < count {
		client.PollFetches(ctx).EachRecord(func(record *kgo.Record) {
			id, data, err := new(sr.ConfluentHeader).DecodeID(record.Value)
			if schema := must(registry.SchemaByID(ctx, must(id, err))); schema.Type != sr.TypeJSON {
				panic(schema)
			}
			records = append(records, data)
		})
	}
	return records
}

func main() {
	verb := map[string]func(*sr.Client, int) any{"write": write, "read": read}[os.Args[3]]
	result := verb(must(sr.NewClient(sr.URLs(os.Args[2]))), must(strconv.Atoi(os.Args[4])))
	fmt.Println(string(must(json.Marshal(map[string]any{topic: result}))))
}
