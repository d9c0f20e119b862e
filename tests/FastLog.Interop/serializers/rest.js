// Writes numbered records through REST proxies with kafka-rest until it is ended, and prints where each has gone.
// Arguments: the file of the CA, USER:PASSWORD, the topic, and the proxies' URLs.
const { readFileSync } = require('node:fs')
const { globalAgent } = require('node:https')
const { setTimeout: pause } = require('node:timers/promises')
const KafkaRest = require('kafka-rest')

const [authority, login, topic, ...urls] = process.argv.slice(2)
const headers = { Authorization: `Basic ${Buffer.from(login).toString('base64')}` }
globalAgent.options.ca = readFileSync(authority)

async function write(url, writer) {
  const target = new KafkaRest({ url, headers }).topic(topic)
  for (let request = 0; ; request++) {
    const values = Array.from({ length: 10 }, (_, index) => `js-${writer}-${request}-${index}`)
    const { promise, resolve } = Promise.withResolvers()
    target.produce(
      values.map((value) => ({ key: value, value })),
      (failure, answer) => resolve(failure ? [] : answer.offsets),
    )
    const stored = (await promise).map((place, index) => ({ ...place, value: values[index] }))
    for (const { partition, offset, value } of stored.filter((one) => one.offset !== null)) {
      console.log(partition, offset, value)
    }
    await pause(stored.length > 0 ? 5 : 100)
  }
}

urls.forEach(write)
