"""One session of asyncio-nats-streaming; see ClientLibrariesIT."""
import asyncio
import sys

from nats.aio.client import Client as Nats
from stan.aio.client import Client as Stan

COUNT = 3


def without_loop(function):
    return lambda *arguments, loop=None, **options: function(*arguments, **options)


# The libraries pass an argument that Python 3.10 has removed.
for function in "Queue", "open_connection", "sleep", "wait_for":
    setattr(asyncio, function, without_loop(getattr(asyncio, function)))


async def main(url, cluster, name):
    connection = Nats()
    await connection.connect(url)
    session = Stan()
    await session.connect(cluster, name, nats=connection)
    for _ in range(COUNT):
        await session.publish(name, b"payload")
    acked = asyncio.Queue()

    async def on_message(message):
        await session.ack(message)
        acked.put_nowait(message.sequence)

    subscription = await session.subscribe(
        name, cb=on_message, durable_name="durable", deliver_all_available=True, manual_acks=True
    )
    for _ in range(COUNT):
        print("acked", await acked.get())
    await subscription.close()
    await session.close()
    await connection.close()


asyncio.run(main(*sys.argv[1:]))
