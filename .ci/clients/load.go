// The client of .ci/kubernetes.
//
//	load publish URL CLUSTER   publishes numbered messages to a channel and a stream until it is killed, and prints the acknowledged ones
//	load read URL CLUSTER      prints the messages that the channel and the stream have now
package main

import (
	"fmt"
	"log"
	"os"
	"time"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/stan.go"
)

const (
	channel  = "channel"
	stream   = "stream"
	interval = 10 * time.Millisecond
	timeout  = 10 * time.Second
)

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	command, url, cluster := os.Args[1], os.Args[2], os.Args[3]
	connection, err := nats.Connect(url, nats.MaxReconnects(-1), nats.RetryOnFailedConnect(true))
	check(err)
	jetStream, err := connection.JetStream(nats.MaxWait(timeout))
	check(err)
	openSession := func() (stan.Conn, error) {
		id := fmt.Sprint(command, time.Now().UnixNano())
		return stan.Connect(cluster, id, stan.NatsConn(connection), stan.ConnectWait(timeout), stan.PubAckWait(timeout))
	}
	if command == "read" {
		session, err := openSession()
		check(err)
		readChannel(session)
		check(session.Close())
		readStream(jetStream)
		return
	}

	_, err = jetStream.AddStream(&nats.StreamConfig{Name: stream})
	check(err)
	go publish(stream, func(payload []byte) error {
		_, err := jetStream.Publish(stream, payload)
		return err
	})
	var session stan.Conn
	publish(channel, func(payload []byte) (err error) {
		// A lost session has no connection.
		if session == nil || session.NatsConn() == nil {
			if session, err = openSession(); err != nil {
				return err
			}
		}
		return session.Publish(channel, payload)
	})
}

// A failed publish may have been stored, so its number is not used again.
func publish(name string, send func([]byte) error) {
	for number := 1; ; number++ {
		payload := fmt.Sprint(name, " ", number)
		if err := send([]byte(payload)); err != nil {
			log.Println(payload, err)
		} else {
			fmt.Println(payload)
		}
		time.Sleep(interval)
	}
}

func readChannel(session stan.Conn) {
	marker := fmt.Sprint("marker ", time.Now().UnixNano())
	check(session.Publish(channel, []byte(marker)))
	messages := make(chan *stan.Msg)
	_, err := session.Subscribe(channel, func(message *stan.Msg) { messages <- message }, stan.DeliverAllAvailable())
	check(err)
	for last := uint64(0); ; {
		select {
		case message := <-messages:
			if string(message.Data) == marker {
				return
			}
			if message.Sequence > last { // otherwise a redelivery
				last = message.Sequence
				fmt.Println(string(message.Data))
			}
		case <-time.After(time.Minute):
			log.Fatal("the channel delivers nothing after sequence ", last)
		}
	}
}

func readStream(jetStream nats.JetStreamContext) {
	marker := fmt.Sprint("marker ", time.Now().UnixNano())
	_, err := jetStream.Publish(stream, []byte(marker))
	check(err)
	subscription, err := jetStream.SubscribeSync(stream, nats.OrderedConsumer())
	check(err)
	for {
		message, err := subscription.NextMsg(time.Minute)
		check(err)
		if string(message.Data) == marker {
			return
		}
		fmt.Println(string(message.Data))
	}
}
