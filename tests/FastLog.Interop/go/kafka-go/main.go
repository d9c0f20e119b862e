// A producer or a member of a group, with kafka-go. It takes the same arguments as ../sarama.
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

	"github.com/segmentio/kafka-go"
)

const pause = 200 * time.Millisecond

var codecs = map[string]kafka.Compression{
	"gzip": kafka.Gzip, "snappy": kafka.Snappy, "lz4": kafka.Lz4, "zstd": kafka.Zstd,
}

func main() {
	run := map[string]func([]string, string, string){"produce": produce, "consume": consume}
	run[os.Args[1]](strings.Split(os.Args[2], ","), os.Args[3], os.Args[4])
}

func produce(brokers []string, topic, codec string) {
	writer := kafka.Writer{
		Addr: kafka.TCP(brokers...), Topic: topic, AllowAutoTopicCreation: true, Balancer: &kafka.Hash{},
		RequiredAcks: kafka.RequireAll, Compression: codecs[codec], BatchSize: 1,
		Transport: &kafka.Transport{MetadataTTL: time.Second},
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		line := []byte(lines.Text())
		for !succeeded(writer.WriteMessages(context.Background(), kafka.Message{Key: line, Value: line})) {
		}
	}
}

func consume(brokers []string, topic, group string) {
	reader := kafka.NewReader(kafka.ReaderConfig{
		Brokers: brokers, Topic: topic, GroupID: group, ErrorLogger: log.Default(),
		HeartbeatInterval: pause, JoinGroupBackoff: pause, SessionTimeout: 6 * time.Second, MaxWait: time.Second,
	})
	running, stop := context.WithCancel(context.Background())
	go func() {
		io.Copy(io.Discard, os.Stdin)
		stop()
	}()
	for running.Err() == nil {
		if record, err := reader.FetchMessage(running); succeeded(err) {
			fmt.Printf("read %s\n", record.Value)
			for running.Err() == nil && !succeeded(reader.CommitMessages(running, record)) {
			}
		}
	}
	succeeded(reader.Close())
}

func succeeded(err error) bool {
	if err != nil {
		log.Print(err)
		time.Sleep(pause)
	}
	return err == nil
}
