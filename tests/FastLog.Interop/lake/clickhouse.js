// Runs each line of input in one session of ClickHouse, and answers with a line: the result as Arrow, in Base64.
const readline = require('node:readline');
const { Session } = require('chdb');

async function main() {
  const session = new Session();
  try {
    for await (const sql of readline.createInterface({ input: process.stdin })) {
      const result = await session.queryAsync(sql, { format: 'Arrow' });
      console.log(Buffer.from(result.bytes()).toString('base64'));
    }
  } finally {
    session.cleanup();
  }
}

main();
