'use strict'
// node writer.js SERVERS TOPIC PARTITIONS NAME PAUSE_MS
// Sends numbered records to every partition, one after the other, until it is asked to end (SIGTERM). With a NAME that
// begins with "plain" it has kafkajs' default settings, else it is idempotent and never gives up by itself. One line on
// stdout for each thing that happens:
//   Sent NAME PARTITION -1 NAME:NUMBER
//   Acknowledged NAME PARTITION OFFSET NAME:NUMBER
//   GivenUp NAME PARTITION -1 NAME:NUMBER REASON
const { Kafka, logLevel, Partitioners } = require('kafkajs')

const [servers, topic, partitions, name, pauseMs] = process.argv.slice(2)
const isPlain = name.startsWith('plain')
const kafka = new Kafka({
  clientId: name,
  brokers: servers.split(','),
  logLevel: logLevel.NOTHING,
  ...(isPlain ? {} : { retry: { initialRetryTime: 50, maxRetryTime: 500, retries: Number.MAX_SAFE_INTEGER } }),
})
const tell = line => process.stdout.write(`${line}\n`)
let isEnding = false

async function open() {
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner, idempotent: !isPlain })
  await producer.connect()
  return producer
}

async function write(partition) {
  let producer = await open()
  for (let number = 0; !isEnding; number++) {
    const value = `${name}:${number}`
    tell(`Sent ${name} ${partition} -1 ${value}`)
    try {
      const [{ baseOffset }] = await producer.send({ topic, messages: [{ partition, value }] })
      tell(`Acknowledged ${name} ${partition} ${baseOffset} ${value}`)
    } catch (error) {
      tell(`GivenUp ${name} ${partition} -1 ${value} ${error.message}`)
      // kafkajs would give the next record the sequence of this one, which may be stored.
      await producer.disconnect()
      producer = await open()
    }
    await new Promise(resolve => setTimeout(resolve, Number(pauseMs)))
  }
  await producer.disconnect()
}

process.once('SIGTERM', () => { isEnding = true })

Promise.all([...Array(Number(partitions)).keys()].map(write)).then(() => process.exit(0), error => {
  console.error(error)
  process.exit(1)
})
