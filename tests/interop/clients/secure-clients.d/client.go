// client LIBRARY ...: two clients of ../secure-clients.
package main

import (
	"bufio"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"log"
	"os"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

var library, verb, bootstrap, topic = os.Args[1], os.Args[2], os.Args[3], os.Args[4]
var mechanism, user, password = os.Getenv("LOGIN_MECHANISM"), os.Getenv("LOGIN_USER"), os.Getenv("LOGIN_PASSWORD")
var forever = context.Background()

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func trust() *tls.Config {
	authority, err := os.ReadFile(os.Getenv("LOGIN_CA"))
	check(err)
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM(authority)
	return &tls.Config{RootCAs: roots}
}

func login() sasl.Mechanism {
	credentials := scram.Auth{User: user, Pass: password}
	if mechanism == "SCRAM-SHA-256" {
		return credentials.AsSha256Mechanism()
	}
	return credentials.AsSha512Mechanism()
}

func eachLine(send func(line string) error) {
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		check(send(input.Text()))
	}
}

func runFranz() {
	options := []kgo.Opt{kgo.SeedBrokers(bootstrap), kgo.DialTLSConfig(trust()), kgo.SASL(login()), kgo.DefaultProduceTopic(topic)}
	if verb == "consume" {
		options = append(options, kgo.ConsumerGroup(topic), kgo.ConsumeTopics(topic))
	}
	client, err := kgo.NewClient(options...)
	check(err)
	check(client.Ping(forever))
	if verb == "produce" {
		eachLine(func(line string) error { return client.ProduceSync(forever, kgo.StringRecord(line)).FirstErr() })
		return
	}
	for {
		fetches := client.PollFetches(forever)
		check(fetches.Err())
		fetches.EachRecord(func(record *kgo.Record) { fmt.Println(string(record.Value)) })
	}
}

// Sarama leaves the arithmetic of SCRAM to its user.
type conversation struct {
	session sasl.Session
	done    bool
}

func (c *conversation) Begin(_, _, _ string) error { return nil }
func (c *conversation) Done() bool                 { return c.done }
func (c *conversation) Step(challenge string) (string, error) {
	var response []byte
	var err error
	if c.session == nil {
		c.session, response, err = login().Authenticate(forever, bootstrap)
	} else {
		c.done, response, err = c.session.Challenge([]byte(challenge))
	}
	return string(response), err
}

type printer struct{}

func (printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }
func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for message := range claim.Messages() {
		fmt.Println(string(message.Value))
		session.MarkMessage(message, "")
	}
	return nil
}

func runSarama() {
	config := sarama.NewConfig()
	config.Net.TLS.Enable, config.Net.TLS.Config = true, trust()
	config.Net.SASL.Enable, config.Net.SASL.Mechanism = true, sarama.SASLMechanism(mechanism)
	config.Net.SASL.User, config.Net.SASL.Password = user, password
	config.Net.SASL.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &conversation{} }
	config.Producer.Return.Successes = true
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	if verb == "produce" {
		producer, err := sarama.NewSyncProducer([]string{bootstrap}, config)
		check(err)
		eachLine(func(line string) error {
			_, _, err := producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Value: sarama.StringEncoder(line)})
			return err
		})
		return
	}
	group, err := sarama.NewConsumerGroup([]string{bootstrap}, topic, config)
	check(err)
	for {
		check(group.Consume(forever, []string{topic}, printer{}))
	}
}

func main() {
	map[string]func(){"franz-go": runFranz, "sarama": runSarama}[library]()
}
