"""Publishes a retained message with each QoS through Eclipse Paho, and prints what a subscriber gets. Arguments: port, transport."""
import sys

from paho.mqtt import publish, subscribe

server = {"hostname": "127.0.0.1", "port": int(sys.argv[1]), "transport": sys.argv[2]}
prefix = "python/" + sys.argv[2]
publish.multiple([(f"{prefix}/{qos}", f"m{qos}", qos, True) for qos in range(3)], **server)
for message in subscribe.simple(prefix + "/#", qos=2, msg_count=3, **server):
    print(message.payload.decode(), message.qos)
