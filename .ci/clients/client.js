// One session of node-nats-streaming; see ClientLibrariesIT.
const {on, once} = require('events');
const {promisify} = require('util');
const stan = require('node-nats-streaming');

const COUNT = 3;

async function main(url, cluster, name) {
    const session = stan.connect(cluster, name, {url});
    await once(session, 'connect');
    for (let i = 0; i < COUNT; i++) {
        await promisify(session.publish).call(session, name, 'payload');
    }
    const options = session.subscriptionOptions().setDurableName('durable').setDeliverAllAvailable().setManualAckMode(true);
    const subscription = session.subscribe(name, options);
    const messages = on(subscription, 'message');
    for (let i = 0; i < COUNT; i++) {
        const [message] = (await messages.next()).value;
        message.ack();
        console.log(`acked ${message.getSequence()}`);
    }
    subscription.close();
    await once(subscription, 'closed');
    session.close();
    await once(session, 'close');
}

main(...process.argv.slice(2));
