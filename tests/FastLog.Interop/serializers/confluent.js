// Confluent's serializers for JavaScript, each with a schema that refers to another.
//   node confluent.js URL write TOPIC     prints a record of each format, in hex
//   node confluent.js URL read RECORDS    prints what such records hold, whoever has written them
const { create, createFileRegistry, createMutableRegistry } = require('@bufbuild/protobuf')
const { FileDescriptorSetSchema } = require('@bufbuild/protobuf/wkt')

// The package's index would load the clients of three clouds.
const load = (part) => require(`./node_modules/@confluentinc/schemaregistry/dist/${part}`)
const { SchemaRegistryClient } = load('schemaregistry-client')
const { SerdeType } = load('serde/serde')
const { AvroSerializer, AvroDeserializer } = load('serde/avro')
const { JsonSerializer, JsonDeserializer } = load('serde/json')
const { ProtobufSerializer, ProtobufDeserializer } = load('serde/protobuf')
const schemas = require('./schemas.json')

const [url, action, argument] = process.argv.slice(2)
const client = new SchemaRegistryClient({ baseURLs: [url] })
const order = { id: 7, customer: { name: 'Ada' } }

async function byText(format, Serializer) {
  const { schemaType, customer, order: text, reference } = schemas[format]
  const [topic, subject] = [`${argument}-${format}`, `${argument}-${format}-customer`]
  await client.register(subject, { schemaType, schema: JSON.stringify(customer) })
  const references = [{ name: reference, subject, version: 1 }]
  await client.register(`${topic}-value`, { schemaType, schema: JSON.stringify(text), references })
  return new Serializer(client, SerdeType.VALUE, { useLatestVersion: true, validate: true }).serialize(topic, order)
}

// The serializer registers the files itself, as descriptors.
function byDescriptors() {
  const field = (name, number, type, typeName) => ({ name, jsonName: name, number, type, typeName, label: 1 })
  const file = (name, dependency, message, ...fields) =>
    ({ name, package: 'shop', syntax: 'proto3', dependency, messageType: [{ name: message, field: fields }] })
  const imported = `${argument}/customer.proto`
  const files = createFileRegistry(create(FileDescriptorSetSchema, {
    file: [
      file(imported, [], 'Customer', field('name', 1, 9)),
      file('order.proto', [imported], 'Order', field('id', 1, 5), field('customer', 2, 11, '.shop.Customer')),
    ],
  }))
  const options = { autoRegisterSchemas: true, registry: createMutableRegistry(files) }
  return new ProtobufSerializer(client, SerdeType.VALUE, options)
    .serialize(`${argument}-protobuf`, create(files.getMessage('shop.Order'), order))
}

async function write() {
  return {
    avro: (await byText('avro', AvroSerializer)).toString('hex'),
    json: (await byText('json', JsonSerializer)).toString('hex'),
    protobuf: (await byDescriptors()).toString('hex'),
  }
}

async function read() {
  const deserializers = { avro: AvroDeserializer, json: JsonDeserializer, protobuf: ProtobufDeserializer }
  const seen = []
  for (const { topic, format, hex } of JSON.parse(argument)) {
    const deserializer = new deserializers[format](client, SerdeType.VALUE, { validate: true })
    const { id, customer } = await deserializer.deserialize(topic, Buffer.from(hex, 'hex'))
    seen.push(`${id} ${customer.name}`)
  }
  return seen
}

({ write, read })[action]().then((seen) => console.log(JSON.stringify(seen)))
