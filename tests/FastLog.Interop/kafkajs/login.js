'use strict'
// node login.js HOST:PORT AUTHORITY MECHANISM USER PASSWORD
// Logs in, stores ten records over some seconds, and prints how many a consumer finds; or the name of the error that a
// failed login ends in. With OAUTHBEARER the password is the token, or empty for an unsigned one.
const fs = require('fs')
const { Kafka, logLevel, Partitioners } = require('kafkajs')

const [address, authority, mechanism, username, password] = process.argv.slice(2)
const topic = `kafkajs-${mechanism}`

// A token that nobody signed.
function token() {
  const encode = part => Buffer.from(JSON.stringify(part)).toString('base64url')
  const now = Math.floor(Date.now() / 1000)
  return `${encode({ alg: 'none' })}.${encode({ sub: username, iat: now, exp: now + 3600 })}.`
}

const sasl = mechanism === 'OAUTHBEARER'
  ? { mechanism: 'oauthbearer', oauthBearerProvider: async () => ({ value: password || token() }) }
  : { mechanism: mechanism.toLowerCase(), username, password }

async function main() {
  const kafka = new Kafka({
    clientId: 'login',
    brokers: [address],
    ssl: { ca: [fs.readFileSync(authority)] },
    sasl,
    reauthenticationThreshold: 1000,
    retry: { retries: 2 },
    logLevel: logLevel.NOTHING,
  })
  const admin = kafka.admin()
  await admin.connect()
  await admin.createTopics({ topics: [{ topic }] })
  await admin.disconnect()
  const producer = kafka.producer({ createPartitioner: Partitioners.DefaultPartitioner })
  await producer.connect()
  for (let number = 0; number < 10; number++) {
    await producer.send({ topic, messages: [{ value: String(number) }] })
    await new Promise(resolve => setTimeout(resolve, 500))
  }
  await producer.disconnect()

  const consumer = kafka.consumer({ groupId: topic })
  await consumer.connect()
  await consumer.subscribe({ topic, fromBeginning: true })
  let found = 0
  await new Promise(resolve => consumer.run({
    eachMessage: async () => {
      found++
      if (found === 10) {
        resolve()
      }
    },
  }))
  await consumer.disconnect()
  return `${found} records`
}

main().catch(error => (error.cause || error).name).then(seen => process.stdout.write(JSON.stringify(seen)))
