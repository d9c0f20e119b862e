// A producer or a member of a group, with Sarama.
//
//	sarama produce BROKERS TOPIC CODEC   sends the lines of its input, and ends when all are acknowledged
//	sarama consume BROKERS TOPIC GROUP   prints "read VALUE" for each record, and leaves at the end of its input
package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"strings"
	"time"

	"github.com/Shopify/sarama"
)

var codecs = map[string]sarama.CompressionCodec{
	"none": sarama.CompressionNone, "gzip": sarama.CompressionGZIP,
	"snappy": sarama.CompressionSnappy, "lz4": sarama.CompressionLZ4,
}

func main() {
	sarama.Logger = log.Default()
	config := sarama.NewConfig()
	// The default is Kafka 0.8, whose requests Kafka 4 has removed.
	config.Version = sarama.V2_1_0_0
	config.ClientID = "interop"
	config.Metadata.Retry.Max = 100
	run := map[string]func(*sarama.Config, []string, string, string){"produce": produce, "consume": consume}
	run[os.Args[1]](config, strings.Split(os.Args[2], ","), os.Args[3], os.Args[4])
}

func produce(config *sarama.Config, brokers []string, topic, codec string) {
	config.Producer.RequiredAcks = sarama.WaitForAll
	config.Producer.Compression = codecs[codec]
	config.Producer.Return.Successes = true
	config.Producer.Retry.Max = 100
	producer, err := sarama.NewSyncProducer(brokers, config)
	must(err)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		line := sarama.StringEncoder(lines.Text())
		// Sarama gives up on a record when it finds no leader three times in a row.
		for {
			if _, _, err = producer.SendMessage(&sarama.ProducerMessage{Topic: topic, Key: line, Value: line}); err == nil {
				break
			}
			pauseAfter(err)
		}
	}
	must(producer.Close())
}

func consume(config *sarama.Config, brokers []string, topic, name string) {
	config.Consumer.Offsets.Initial = sarama.OffsetOldest
	// Without a retention it commits in version 1, which Kafka 4 has removed.
	config.Consumer.Offsets.Retention = 24 * time.Hour
	config.Consumer.Offsets.CommitInterval = 100 * time.Millisecond
	config.Consumer.Group.Session.Timeout = 6 * time.Second
	config.Consumer.Group.Heartbeat.Interval = 200 * time.Millisecond
	config.Consumer.Retry.Backoff = 200 * time.Millisecond
	config.Consumer.Group.Rebalance.Retry.Backoff = 200 * time.Millisecond
	client, err := sarama.NewClient(brokers, config)
	must(err)
	group, err := sarama.NewConsumerGroupFromClient(name, client)
	must(err)
	running, stop := context.WithCancel(context.Background())
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	for running.Err() == nil {
		// Sarama 1.22 looks for another coordinator only when the old one tells it to, which a dead one never does.
		pauseAfter(client.RefreshCoordinator(name))
		pauseAfter(group.Consume(running, []string{topic}, printer{}))
	}
	pauseAfter(group.Close())
}

type printer struct{}

func (printer) Setup(sarama.ConsumerGroupSession) error   { return nil }
func (printer) Cleanup(sarama.ConsumerGroupSession) error { return nil }

func (printer) ConsumeClaim(session sarama.ConsumerGroupSession, claim sarama.ConsumerGroupClaim) error {
	for record := range claim.Messages() {
		fmt.Printf("read %s\n", record.Value)
		session.MarkMessage(record, "")
	}
	return nil
}

func pauseAfter(err error) {
	if err != nil {
		log.Print(err)
		time.Sleep(200 * time.Millisecond)
	}
}

func must(err error) {
	if err != nil {
		log.Fatal(err)
	}
}
