'use strict'
// node transactor.js SERVERS TOPIC PARTITIONS ID LIFE
// Writes two records to every partition and moves the offset of group ID, all in one transaction, one transaction after
// the other, and aborts every third, until it is asked to end (SIGTERM) or killed. Whoever starts it again with the same
// ID gives it another LIFE. It tells on stdout before each step what it is about to do, and after it what came of it:
//   Sent TRANSACTION PARTITION VALUE      Stored TRANSACTION PARTITION VALUE
//   Offsets TRANSACTION FROM TO
//   Committing TRANSACTION                Committed TRANSACTION
//                                         Aborted TRANSACTION
//   GivenUp TRANSACTION REASON
const { Kafka, logLevel, Partitioners } = require('kafkajs')

const [servers, topic, partitions, id, life] = process.argv.slice(2)
const retry = { initialRetryTime: 50, maxRetryTime: 500, retries: 100 }
const kafka = new Kafka({ clientId: id, brokers: servers.split(','), logLevel: logLevel.NOTHING, retry })
const step = 10
let isEnding = false

const tell = (...words) => process.stdout.write(words.join(' ') + '\n')

// Whoever takes the id over ends what the one before has left open, and only then asks where to go on.
async function open(admin) {
  const producer = kafka.producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    transactionalId: id,
    idempotent: true,
    maxInFlightRequests: 1,
    retry,
  })
  await producer.connect()
  // kafkajs takes the id over with its first transaction, not when it connects. An empty one sends nothing else.
  await (await producer.transaction()).abort()
  const [found] = await admin.fetchOffsets({ groupId: id, topics: [topic] })
  const { offset } = found.partitions.find(({ partition }) => partition === 0)
  return { producer, offset: Math.max(0, Number(offset)) }
}

async function run(producer, name, offset, isAborted) {
  const transaction = await producer.transaction()
  // One broker at a time: when one of several has to be asked again, kafkajs sends to the others twice.
  for (let partition = 0; partition < Number(partitions); partition++) {
    const values = [`${name}/${partition}a`, `${name}/${partition}b`]
    values.forEach(value => tell('Sent', name, partition, value))
    await transaction.send({ topic, messages: values.map(value => ({ partition, value })) })
    values.forEach(value => tell('Stored', name, partition, value))
  }
  tell('Offsets', name, offset, offset + step)
  const offsets = [{ partition: 0, offset: `${offset + step}` }]
  await transaction.sendOffsets({ consumerGroupId: id, topics: [{ topic, partitions: offsets }] })
  if (isAborted) {
    await transaction.abort()
    tell('Aborted', name)
    return offset
  }
  tell('Committing', name)
  await transaction.commit()
  tell('Committed', name)
  return offset + step
}

async function main() {
  const admin = kafka.admin()
  await admin.connect()
  let opened = null
  for (let number = 0; !isEnding; number++) {
    const name = `${id}.${life}:${number}`
    try {
      opened = opened || await open(admin)
      opened.offset = await run(opened.producer, name, opened.offset, number % 3 === 2)
    } catch (error) {
      tell('GivenUp', name, error.message)
      if (opened) await opened.producer.disconnect().catch(() => {})
      opened = null
    }
  }
  if (opened) await opened.producer.disconnect()
  await admin.disconnect()
}

process.once('SIGTERM', () => { isEnding = true })

main().then(() => process.exit(0), error => {
  console.error(error)
  process.exit(1)
})
