'use strict'
// node access.js HOST:PORT ADMIN USER TOPIC
// Gives a user the right to write to a topic, has him store a record, takes the right away and has him try again. Users'
// passwords are their names and "-secret". Prints what came of it.
const { AclOperationTypes, AclPermissionTypes, AclResourceTypes, Kafka, logLevel, Partitioners, ResourcePatternTypes } =
  require('kafkajs')

const [address, administrator, user, topic] = process.argv.slice(2)

function connect(username) {
  return new Kafka({
    clientId: 'access',
    brokers: [address],
    sasl: { mechanism: 'plain', username, password: `${username}-secret` },
    retry: { retries: 0 },
    logLevel: logLevel.NOTHING,
  })
}

async function store() {
  const producer = connect(user).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  try {
    await producer.connect()
    await producer.send({ topic, messages: [{ value: 'v' }] })
    return 'ok'
  } catch (error) {
    return (error.cause || error).type || (error.cause || error).name
  } finally {
    await producer.disconnect()
  }
}

async function main() {
  const admin = connect(administrator).admin()
  await admin.connect()
  const acl = {
    resourceType: AclResourceTypes.TOPIC,
    resourceName: topic,
    resourcePatternType: ResourcePatternTypes.LITERAL,
    principal: `User:${user}`,
    host: '*',
    operation: AclOperationTypes.WRITE,
    permissionType: AclPermissionTypes.ALLOW,
  }
  const before = await store()
  await admin.createAcls({ acl: [acl] })
  const { resources } = await admin.describeAcls(acl)
  const allowed = await store()
  const { filterResponses } = await admin.deleteAcls({ filters: [acl] })
  const after = await store()
  await admin.disconnect()
  return {
    before, allowed, after,
    described: resources.map(resource => resource.resourceName),
    deleted: filterResponses[0].matchingAcls.length,
  }
}

main().then(seen => process.stdout.write(JSON.stringify(seen)))
