// The registry client of kafkajs, with the arguments of confluent.js.
const { SchemaRegistry } = require('@kafkajs/confluent-schema-registry')
const schemas = require('./schemas.json')

const [host, action, argument] = process.argv.slice(2)
const registry = new SchemaRegistry({ host })
const textOf = (schema) => (typeof schema === 'string' ? schema : JSON.stringify(schema))

async function write() {
  const records = {}
  for (const [format, { schemaType: type, customer, order, reference }] of Object.entries(schemas)) {
    const subject = `${argument}-${format}-customer`
    await registry.register({ type, schema: textOf(customer) }, { subject })
    const { id } = await registry.register(
      { type, schema: textOf(order), references: [{ name: reference, subject, version: 1 }] },
      { subject: `${argument}-${format}-value` })
    records[format] = (await registry.encode(id, { id: 7, customer: { name: 'Ada' } })).toString('hex')
  }
  return records
}

async function read() {
  const seen = []
  for (const { hex } of JSON.parse(argument)) {
    const { id, customer } = await registry.decode(Buffer.from(hex, 'hex'))
    seen.push(`${id} ${customer.name}`)
  }
  return seen
}

({ write, read })[action]().then((seen) => console.log(JSON.stringify(seen)))
