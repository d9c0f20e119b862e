// The console changes only what the user changed, and says exactly what is so.
import { expect } from "@playwright/test";
import { readFileSync } from "node:fs";
import { startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

let broker;

test.use({ timezoneId: "UTC" });
test.beforeAll(async () => {
  broker = await startBroker(
    "schema.registry.listeners=http://127.0.0.1:0",
    "errors.deadletterqueue.auto.create.topics.enable=true",
  );
});
test.afterAll(stopAll);

const create = (name, more) => broker.api("POST", "topics", { name, ...more });
const write = (topic, record) => broker.api("POST", `topics/${topic}/records`, record);
const linesOf = (text) => text.match(/^{.*/gm).map((line) => JSON.parse(line));
const stored = async (topic) =>
  linesOf(await (await fetch(`${broker.url}api/v1/topics/${topic}/records/export`)).text());
const headersOf = ({ headers }) => headers.map(({ key, value }) => `${key.text}=${value.text}`);

async function editAndSend({ page, user }, from, to, more) {
  await user.click("0", user.rows("Records"));
  await user.click("Send again");
  const value = page.getByRole("textbox", { name: "Value" });
  await value.fill((await value.inputValue()).replace(from, to));
  await user.submit(more);
  await expect(user.dialog).toHaveText([]);
}

test("an edit keeps Avro's branches, and Produce says that the topic has a schema", async ({ page, user }) => {
  const types = {
    note: "string",
    n: ["null", "int", "long"],
    d: ["null", "float", "double"],
    s: ["string", "bytes"],
    e: ["string", { type: "enum", name: "Color", symbols: ["RED"] }],
    t: ["long", "double"],
  };
  const fields = Object.entries(types).map(([name, type]) => ({ name, type }));
  const text = JSON.stringify({ type: "record", name: "Mixed", fields });
  await create("mixed");
  await broker.api("POST", "subject?name=mixed-value", { type: "AVRO", text });
  const hex = (note) => `000000000102${note}040a04759318e487d632410202ff0200020000000000003440`;
  await write("mixed", { value: hex("61"), hex: true });
  await page.goto(`${broker.url}#/topics?id=mixed`);
  await editAndSend({ page, user }, '"note":"a"', '"note":"b"');
  expect((await stored("mixed")).map(({ value }) => value.hex)).toEqual([hex("61"), hex("62")]);

  await user.click("Produce");
  await user.sees("This topic's values have a schema");
  await user.inspect("schema-hint");
});

test("headers, line endings and null are written as they were given", async ({ page, user }) => {
  await create("plain");
  await write("plain", { key: "k", value: '{\r\n "a": 1,\n "b": 2\r\n}\r\n' });
  await page.goto(`${broker.url}#/topics?id=plain`);
  await editAndSend({ page, user }, "1", "7", { Key: "", Headers: "tag=a\ntag=b" });
  await editAndSend({ page, user }, "", "", { "Tombstone (null value)": true });
  await user.act("Produce", { Value: "v", Headers: "tag=a\ntag=b\n1=z" });
  const [, edited, tombstone, produced] = await stored("plain");
  expect(edited).toMatchObject({ key: null, value: { text: '{\r\n "a": 7,\n "b": 2\r\n}\r\n' } });
  expect(tombstone).toMatchObject({ key: { text: "k" }, value: null });
  expect([edited, produced].map(headersOf)).toEqual([
    ["tag=a", "tag=b"],
    ["tag=a", "tag=b", "1=z"],
  ]);

  await user.click("0", user.rows("Records"));
  await user.click("Send again");
  await user.submit({ Topic: "_schemas" });
  await user.sees("Topic _schemas is internal");
});

test("a record's link shows and downloads that record, or says that it is gone", async ({ page, user }) => {
  await create("linked");
  for (const value of ["first", "second"]) await write("linked", { value });
  await page.goto(`${broker.url}#/topics?id=linked`);
  await user.click("0", user.rows("Records"));
  await expect(page).toHaveURL(/record=0\.0/);
  await page.reload();
  await user.click("Link to this record");
  await expect(user.rows("Records")).toHaveText([/first/]);
  await expect(user.dialog).toContainText("first");
  const link = page.url();
  await user.click("Close");
  await user.click("Download");
  await user.sees(/apostrophe.*For exact values, choose JSON lines/);
  const [download] = await Promise.all([page.waitForEvent("download"), user.click("JSON lines")]);
  expect(linesOf(readFileSync(await download.path(), "utf8"))).toMatchObject([{ offset: 0 }]);

  await broker.api("DELETE", "topics/linked/records");
  await write("linked", { value: "third" });
  await page.goto(link);
  await page.reload();
  await expect(page.locator("p.empty")).toContainText("linked-0 has no record at offset 0");
  await expect(page.getByRole("alert")).toContainText("has no record at offset 0");
  await expect(page.locator("main")).not.toContainText("third");
});

test("a range of time has exactly its records, up to the last second that it names", async ({ page, user }) => {
  const day = new Date().toISOString().slice(0, 10);
  const times = { A: "12:00", B: "12:30", C: "14:00", D: "12:40", E: "02:00", F: "12:50:40.700" };
  await create("times", { configs: { "message.timestamp.after.max.ms": "172800000" } });
  await broker.produce(
    "times",
    Object.entries(times).map(([value, time]) => ({ value, timestampMs: Date.parse(`${day}T${time}Z`) })),
  );
  await page.goto(`${broker.url}#/topics?id=times&from=oldest`);
  const show = (fields) => user.fill(fields).then(() => user.click("Show"));
  await show({ From: `${day}T12:10` });
  await expect(user.rows("Records")).toHaveText([/B$/, /D$/, /F$/, /C$/]);
  await show({ Until: `${day}T12:50:40` });
  await expect(user.rows("Records")).toHaveText([/B$/, /D$/, /F$/]);
  await expect(page.getByLabel("Until")).toHaveValue(`${day}T12:50:40`);
  await show({ From: `${day}T13:00` });
  await user.sees("starts after its end");
});

test("a tail follows new partitions, and many tails do not block the browser", async ({ context, page, user }) => {
  await create("grown");
  const tail = async (tab) => {
    await tab.goto(`${broker.url}#/topics?id=grown&from=tail`);
    await expect(tab.getByText("Live", { exact: true })).toBeVisible();
  };
  await tail(page);
  await write("grown", { value: "before" });
  await broker.api("POST", "topics/grown/partitions", { count: 2 });
  await expect(() => write("grown", { value: "added", partition: 1 })).toPass();
  await expect(user.rows("Records")).toHaveText([/added/, /before/]);
  await write("grown", { value: "after", partition: 0 });
  await expect(user.rows("Records")).toHaveText([/after/, /added/, /before/]);

  for (let count = 1; count < 7; count++) await tail(await context.newPage());
  await user.sees("This tail has stopped");
  await expect(page.getByText("Live", { exact: true })).toBeHidden();
  await user.click("Topics");
  await expect(user.rows("topics").filter({ hasText: "grown" })).toHaveCount(1);
});

test("a compacted topic says why it cannot be emptied, before any confirmation", async ({ page, user }) => {
  await create("latest", { configs: { "cleanup.policy": "compact" } });
  await page.goto(`${broker.url}#/topics?id=latest`);
  await user.click("Delete all records");
  await user.sees("whose cleanup.policy includes delete");
  await user.submit();
  await expect(user.rows("configs")).toHaveText([/cleanup.policy.*compact/]);
});

test("the lag table begins with the partition that is furthest behind", async ({ page, user }) => {
  await create("wide", { partitions: 30 });
  const written = (partition, count, minutesAgo) =>
    Array(count).fill({ partition, value: "v", timestampMs: Date.now() - minutesAgo * 60_000 });
  await broker.produce("wide", [...written(28, 1, 54), ...written(27, 9, 20)]);
  const offsets = Array.from({ length: 30 }, (_, partition) => ({ topic: "wide", partition, newOffset: 0 }));
  await broker.api("POST", "group/reset?id=late", offsets);
  await page.goto(`${broker.url}#/groups?id=late`);
  const first = user.rows("Lag by partition").first();
  await expect(first).toHaveText(/^wide-28.*54(\.\d)? min/);
  await user.fill({ Sort: "Most records behind first" });
  await expect(first).toHaveText(/^wide-27/);
  await user.fill({ Sort: "By name" });
  await expect(first).toHaveText(/^wide-0/);
});

test("a second preview of a reset sees that the member has stopped", async ({ page, user }) => {
  await create("read");
  await write("read", { value: "one" });
  const consumer = broker.client("consume", "read", "--group", "reader", "--from", "start", "--follow");
  await expect.poll(() => consumer.output).toContain("one");
  await page.goto(`${broker.url}#/groups?id=reader&tab=reset+offsets`);
  await user.click("Preview");
  await user.sees("The group has 1 member");
  consumer.kill("SIGTERM");
  await consumer.ended;
  await user.click("Preview");
  await expect(page.getByRole("button", { name: "Reset", exact: true })).toBeVisible();
});

const reject = (topic, group, count) =>
  broker.client(
    "share",
    "consume",
    topic,
    "--group",
    group,
    "--from",
    "start",
    "--exec",
    "exit 65",
    "--count",
    `${count}`,
  ).ended;

test("all dead letters are counted, and are sent again once, the oldest first", async ({ context, page, user }) => {
  await Promise.all(["jobs", "jobs-dead"].map((name) => create(name)));
  await broker.api("PATCH", "configs/group?name=workers", { "fastlog.share.dead.letter.topic": "jobs-dead" });
  await write("jobs", { value: "job" });
  await reject("jobs", "workers", 1);
  await expect.poll(async () => (await broker.api("GET", "topics/jobs-dead")).partitions.items[0].endOffset).toBe(1);
  const headers = Object.entries({ group: "workers", topic: "jobs", partition: "0" }).map(([name, value]) => ({
    key: `fastlog.dead.letter.${name}`,
    value,
  }));
  const values = Array.from({ length: 69 }, (_, at) => `job-${at}`);
  await broker.produce(
    "jobs-dead",
    values.map((value) => ({ value, headers })),
  );
  await page.goto(`${broker.url}#/groups?id=workers&tab=dead+letters`);
  await expect(page.getByText(/^70 dead letters in jobs-dead/)).toBeVisible();
  await user.act("Send again");
  await user.click("Lag");
  await user.click("Dead letters");
  await expect(user.rows("Dead letters").first()).toHaveText(/Sent again$/);
  const other = await context.newPage();
  await other.goto(page.url());
  await user.act("Send these again");
  await expect(other.getByText("Sent again", { exact: true })).toHaveCount(70);
  expect((await stored("jobs")).map(({ value }) => value.text)).toEqual(["job", "job", ...values]);

  await user.click("Lag");
  await user.sees(/0 members · lag 70.*Trend (Not reading|No trend yet)/);
});

test("dead letters in Kafka's format are listed, and lead to their records", async ({ page, user }) => {
  await create("tasks");
  await broker.api("PATCH", "configs/group?name=runners", { "errors.deadletterqueue.topic.name": "dlq.tasks" });
  await write("tasks", { value: "a task" });
  await reject("tasks", "runners", 1);
  await expect(async () => expect(await stored("dlq.tasks")).toHaveLength(1)).toPass();
  await page.goto(`${broker.url}#/groups?id=runners&tab=dead+letters`);
  await expect(user.rows("Dead letters")).toHaveText([/tasks-0 at 0Offset rejected by client/]);
  await user.inspect("kafka-dead-letters");
  await user.click("Open original");
  await expect(user.dialog).toContainText("a task");
});
