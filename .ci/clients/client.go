// One session of stan.go; see ClientLibrariesIT.
package main

import (
	"fmt"
	"log"
	"os"

	"github.com/nats-io/stan.go"
)

const count = 3

func check(err error) {
	if err != nil {
		log.Fatal(err)
	}
}

func main() {
	url, cluster, name := os.Args[1], os.Args[2], os.Args[3]
	session, err := stan.Connect(cluster, name, stan.NatsURL(url))
	check(err)
	for i := 0; i < count; i++ {
		check(session.Publish(name, []byte("payload")))
	}
	acked := make(chan uint64, count)
	subscription, err := session.Subscribe(name, func(message *stan.Msg) {
		check(message.Ack())
		acked <- message.Sequence
	}, stan.DurableName("durable"), stan.DeliverAllAvailable(), stan.SetManualAckMode())
	check(err)
	for i := 0; i < count; i++ {
		fmt.Println("acked", <-acked)
	}
	check(subscription.Close())
	check(session.Close())
}
