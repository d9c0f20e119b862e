'use strict'
// node creator.js SERVERS PREFIX
// Creates topics PREFIX-0, PREFIX-1, ... one after the other with kafkajs until it is asked to end
// (SIGTERM), and tells on stdout what the cluster acknowledged and what was refused:
//   created NAME
//   refused NAME REASON
const { Kafka, logLevel } = require('kafkajs')

const [servers, prefix] = process.argv.slice(2)
const admin = new Kafka({ clientId: 'creator', brokers: servers.split(','), logLevel: logLevel.NOTHING }).admin()
let isEnding = false

async function main() {
  await admin.connect()
  for (let number = 0; !isEnding; number++) {
    const topic = `${prefix}-${number}`
    try {
      // False is for a topic that is there: made by an attempt whose answer was lost.
      // Time enough for a controller that stands still: others notice after some seconds.
      const isNew = await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], timeout: 20000 })
      process.stdout.write(`created ${topic}${isNew ? '' : ' before'}\n`)
    } catch (error) {
      const reasons = error.errors?.map(one => one.type).join(' ') ?? ''
      process.stdout.write(`refused ${topic} ${error.message} ${reasons}\n`)
    }
  }
  await admin.disconnect()
}

process.once('SIGTERM', () => { isEnding = true })

main().then(() => process.exit(0), error => {
  console.error(error)
  process.exit(1)
})
