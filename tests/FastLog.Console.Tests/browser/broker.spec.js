import { expect } from "@playwright/test";
import { readFileSync } from "node:fs";
import { finish, orders, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

let broker;

test.beforeAll(async () => {
  broker = await startBroker("schema.registry.listeners=http://127.0.0.1:0");
  await broker.api("POST", "topics", { name: "orders", partitions: 3 });
  await broker.produce("orders", orders(600));
});
test.afterAll(stopAll);

/** The time of a record, as a field for a time takes it. */
const timeOf = async (row) => (await row.locator("td").nth(2).textContent()).replace(" ", "T").replace(/:00$/, "");

test("a topic is created by keyboard, grown, configured and deleted", async ({ page, user }) => {
  await page.goto(`${broker.url}#/topics`);
  await user.sees("orders");
  const loaded = await page.evaluate(() =>
    performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0),
  );
  expect(loaded).toBeLessThan(150_000);
  await page.keyboard.press("Tab");
  await page.keyboard.press("Enter");
  await expect(user.dialog.getByLabel("Name")).toBeFocused();
  await page.keyboard.type("invoices");
  await user.fill({ Partitions: 2, "Retention in hours": 48 }, user.dialog);
  await user.inspect("create-topic");
  await page.keyboard.press("Enter");
  await expect(user.rows("Partitions")).toHaveCount(2);
  await user.act("Add partitions", { "Partitions in all": 27 });
  await user.click("Next");
  await expect(user.rows("Partitions")).toHaveText([/Partition 25/, /Partition 26/]);

  await user.click("Configuration");
  await user.fill({ Show: "Different from the default", "Search configs": "retention" });
  await expect(user.rows("configs")).toHaveText([/retention.ms.*172800000 \(2 d\).*This topic/]);
  await user.click("Edit");
  await user.submit({ Value: "soon" });
  await user.sees("Not a number");
  await user.submit({ Value: 3_600_000 });
  await user.sees("(1 h)");

  await user.click("Delete");
  await expect(user.dialog.getByRole("button", { name: "Delete" })).toBeDisabled();
  await user.submit({ confirm: "invoices" });
  await expect(user.rows("topics")).toHaveText([/orders.*KiB/]);
});

test("records are browsed and searched, at addresses that can be sent", async ({ page, user }) => {
  await page.goto(`${broker.url}#/topics?id=orders`);
  const rows = user.rows("Records");
  const show = (fields) => user.fill(fields).then(() => user.click("Show"));
  await expect(rows).toHaveCount(50);
  await expect(rows.first()).toContainText("order-1599");
  await user.inspect("records");
  await user.click("Older");
  await expect(rows.first()).toContainText("order-1549");
  await show({ "Start at": "Oldest", From: await timeOf(rows.first()) });
  await expect(rows.last()).toContainText("order-1598");
  await show({ "Start at": "Offset", Offset: 198, Partition: 1, From: "" });
  await expect(rows).toHaveText([/order-1595/, /order-1598/]);
  await show({ "Start at": "Oldest", Partition: "", "Search for": "span-1234", "Search in": "Headers" });
  await user.sees("1 record found in 600 of 600 offsets");
  await page.reload();
  await expect(rows).toHaveText([/order-1234/]);
});

test("a search goes back from the newest record, by a field, and what it finds is downloaded", async ({
  page,
  user,
}) => {
  await page.goto(`${broker.url}#/topics?id=orders`);
  const rows = user.rows("Records");
  await user.fill({ Field: "status", "Search for": "PAID" });
  await user.click("Show");
  await user.sees("50 records found");
  await expect(rows.first()).toContainText("order-1597");
  await expect(rows.first().locator(".json-text")).toHaveText(['"paid"', '"EUR"']);
  await user.click("Continue search");
  await expect(rows.first()).toContainText("order-1397");
  await user.click("Download");
  await user.inspect("download");
  const [download] = await Promise.all([page.waitForEvent("download"), user.click("CSV")]);
  expect(readFileSync(await download.path(), "utf8").match(/""paid""/g)).toHaveLength(150);
  await user.fill({ "Match case": true });
  await user.click("Show");
  await user.sees("0 records found in 600 of 600 offsets");
});

test("a search keeps within a range of time, from either end", async ({ page, user }) => {
  await page.goto(`${broker.url}#/topics?id=orders`);
  const rows = user.rows("Records");
  const timeOfOrder = (id) => timeOf(rows.filter({ hasText: `order-${id}` }));
  const paid = [/order-1561/, /order-1565/, /order-1569/, /order-1573/, /order-1577/];
  await user.fill({ From: await timeOfOrder(1559), Until: await timeOfOrder(1579), "Search for": "paid" });
  await user.click("Show");
  await expect(rows).toHaveText(paid.toReversed());
  await user.inspect("search-by-time");
  await user.fill({ "Start at": "Oldest" });
  await user.click("Show");
  await expect(rows).toHaveText(paid);
  await page.reload();
  await expect(rows).toHaveText(paid);
});

test("a topic shows its records and consumers, groups are sorted by lag, and the topic is emptied", async ({
  page,
  user,
}) => {
  await broker.api("POST", "topics", { name: "clicks", partitions: 3 });
  await broker.produce("clicks", orders(30));
  const commit = (id, newOffset) =>
    broker.api("POST", `group/reset?id=${id}`, [{ topic: "clicks", partition: 0, newOffset }]);
  await Promise.all([commit("ahead", 9), commit("behind", 2)]);
  await page.goto(`${broker.url}#/groups`);
  await expect(user.rows("groups")).toHaveText([/behind.*8$/, /ahead.*1$/]);
  await user.inspect("groups-by-lag");
  await user.click("Topics");
  await user.fill({ Sort: "Most records first" });
  await expect(user.rows("topics").last().locator("td")).toHaveText(["clicks", "In sync", "3", "1", "30", "0", /KiB/]);
  await user.inspect("topics");
  await user.click("clicks");
  await user.click("Consumers");
  await expect(user.rows("consumers")).toHaveText([/behind.*8$/, /ahead.*1$/]);
  await user.inspect("consumers");
  await user.click("Records");
  await expect(user.rows("Records")).toHaveCount(30);
  await user.click("Delete all records");
  await user.fill({ confirm: "clicks" }, user.dialog);
  await user.inspect("empty-topic");
  await user.submit();
  await expect(user.dialog).toHaveText([]);
  await user.sees("No records here");
  await Promise.all(["ahead", "behind"].map((id) => broker.api("DELETE", `group?id=${id}`)));
});

test("the tail shows what is produced, and text stays text", async ({ page, user }) => {
  const value = '{"id":12345678901234567890,"note":"<img src=x>, <b>bold</b>","tags":[]}';
  await broker.api("POST", "topics", { name: "notes" });
  await page.goto(`${broker.url}#/topics?id=notes&from=tail`);
  await expect(page.getByText("Live", { exact: true })).toBeVisible();
  await user.act("Produce", { Key: "note-1", Value: value, Headers: "source=console" });
  await user.act("Produce", { Value: "00 ff 41", "Key and value are hex": true });
  await expect(user.rows("Records")).toHaveText([/null.*00 ff 41/, /<img src=x>/]);
  await user.click("Stop");
  await expect(page.getByText("Live", { exact: true })).toBeHidden();

  await user.click("0");
  const shown = user.dialog.getByRole("region", { name: "Value" });
  expect(await shown.locator("pre").textContent()).toBe(
    '{\n  "id": 12345678901234567890,\n  "note": "<img src=x>, <b>bold</b>",\n  "tags": []\n}',
  );
  await expect(page.locator("main img")).toHaveCount(0);
  await user.inspect("record");
  await user.click("Copy", shown);
  await user.sees("Copied");
  expect(await page.evaluate(() => navigator.clipboard.readText())).toBe(value);
  const [download] = await Promise.all([page.waitForEvent("download"), user.click("Download", shown)]);
  expect(readFileSync(await download.path(), "utf8")).toBe(value);
});

test("schemas are registered and compared, and decode records", async ({ page, user }) => {
  const avro = (...fields) =>
    JSON.stringify({
      type: "record",
      name: "Payment",
      doc: "<img src=x>",
      fields: [{ name: "payer", type: "string" }, ...fields],
    });
  await page.goto(`${broker.url}#/schemas`);
  await user.act("Register schema", { Subject: "payments-value", Schema: avro({ name: "note", type: "string" }) });
  await user.click("New version");
  await user.click("Check");
  await user.sees("valid and compatible");
  await user.submit({ Schema: avro({ name: "cents", type: "long" }) });
  await expect(user.dialog.getByRole("alert")).toContainText("cents");
  await user.submit({ Schema: avro({ name: "cents", type: "long", default: 0 }) });
  await user.sees("changes from version 1");
  await expect(page.locator("del")).toHaveText([/"note"/, /"string"/]);
  await expect(page.locator("ins")).toHaveText([/"cents"/, /"long"/, /"default"/]);
  await expect(page.locator("main img")).toHaveCount(0);
  await user.act("Compatibility", { Level: "FULL" });
  await user.sees("compatibility FULL");
  await user.inspect("schema");

  const proto = 'syntax = "proto3"; message Payer { string name = 1; }';
  await broker.api("POST", "subject?name=payments-key", { type: "PROTOBUF", text: proto });
  await broker.api("POST", "topics", { name: "payments" });
  await broker.api("POST", "topics/payments/records", { value: "00 00000063 01", hex: true });
  await page.goto(`${broker.url}#/topics?id=payments`);
  const encoded = { "Encode key by its schema": true, "Encode value by its schema": true };
  await user.act("Produce", { Key: '{"name":"Ada"}', Value: '{"payer":"Ada","cents":1250}', ...encoded });
  await expect(user.rows("Records")).toHaveText([/Protobuf{"name":"Ada"}Avro{"payer":"Ada","cents":1250}/, /hex00 00/]);
  await user.click("0");
  await user.sees("Schema 99 · not decoded");
  await user.click("Close");
  await user.fill({ Field: "cents", "Search for": "1250" });
  await user.click("Show");
  await user.sees("1 record found in 2 of 2 offsets");
  await user.click("1");
  await user.inspect("decoded");
  await user.click("Schema 2");
  await expect(user.rows("subjects")).toHaveText([/payments-valueAvro22/]);
  await user.inspect("schemas");
  await user.click("payments-value");
  await user.act("Delete", { confirm: "payments-value" });
  await user.sees("1 version");
  await user.act("Delete", { confirm: "payments-value" });
  await user.fill({ State: "Deleted" });
  await user.click("payments-value");
  await user.sees("Version 2 (deleted) · id 2");

  const references = [{ name: "payer.proto", subject: "payments-key", version: 1 }];
  await broker.api("POST", "subject?name=refunds", { type: "PROTOBUF", text: 'import "payer.proto";', references });
  await page.goto(`${broker.url}#/schemas?id=payments-key`);
  await expect(user.rows("Referenced by")).toHaveText(["refunds1"]);
  await user.act("Mode", { Mode: "READONLY" });
  await user.sees("mode READONLY");
});

const stored = async (topic) =>
  (await finish(broker.client("consume", topic, "--json")))
    .match(/^{.*/gm)
    .map((line) => ({ ...JSON.parse(line), topic: null, offset: null }));

test("binary records are readable, and are imported and sent again unchanged", async ({ page, user }) => {
  const uuid = "01234567-89ab-4def-8123-456789abcdef";
  const headers = [
    { key: "a", valueBase64: "/wA=" },
    { key: "a", value: null },
  ];
  await broker.produce("failed", [
    { keyBase64: "AAAAAAAAEmc=", value: '{"city": "K\\u00f6ln"}\r\n', headers },
    { key: uuid, value: "long ".repeat(10_000) },
    { keyBase64: Buffer.from(uuid.replaceAll("-", ""), "hex").toString("base64"), value: null },
    { key: "anna", value: "paid", headers: [{ key: "try", value: "1" }] },
    { value: "" },
  ]);
  await page.goto(`${broker.url}#/topics?id=failed&from=oldest`);
  await expect(user.rows("Records")).toContainText([/int644711.*Köln/, uuid, `UUID${uuid}`]);
  await user.inspect("readable");
  await user.click("Download");
  const [download] = await Promise.all([page.waitForEvent("download"), user.click("JSON lines")]);
  await finish(broker.client("produce", "again", "--json", "--file", await download.path()));
  for (const [offset, edits] of [{}, {}, {}, { Value: "refunded", Headers: "try=2" }, {}].entries()) {
    await user.click(`${offset}`, user.rows("Records"));
    await user.act("Send again", { Topic: "again", ...edits });
  }
  const [originals, copies] = await Promise.all(["failed", "again"].map(stored));
  expect(copies.slice(0, 5)).toEqual(originals);
  Object.assign(originals[3], { value: "refunded", headers: [{ key: "try", value: "2" }] });
  expect(copies.slice(5)).toEqual(originals.map((record) => ({ ...record, timestampMs: expect.any(Number) })));
  await expect(broker.api("POST", "topics/failed/records/0/0/resend?to=missing", {})).rejects.toThrow("UNKNOWN_TOPIC");
});

test("Avro's times are readable and found, and an edit keeps the schema", async ({ page, user }) => {
  const fields = [
    { name: "at", type: { type: "long", logicalType: "timestamp-millis" } },
    { name: "day", type: { type: "int", logicalType: "date" } },
    { name: "id", type: { type: "fixed", name: "Id", size: 16, logicalType: "uuid" } },
  ];
  const visit = { at: 1700000000123, day: 1, id: "01234567-89ab-4def-8123-456789abcdef" };
  const text = JSON.stringify({ type: "record", name: "Visit", fields });
  await broker.api("POST", "topics", { name: "visits" });
  await broker.api("POST", "subject?name=visits-value", { type: "AVRO", text });
  await broker.api("POST", "topics/visits/records", { value: JSON.stringify(visit), valueSubject: "visits-value" });
  await page.goto(`${broker.url}#/topics?id=visits&search=2023-11-14`);
  await user.sees(JSON.stringify({ ...visit, at: "2023-11-14T22:13:20.123Z", day: "1970-01-02" }));
  await user.click("0", user.rows("Records"));
  await user.click("Send again");
  const value = user.dialog.getByRole("textbox", { name: "Value" });
  await value.fill((await value.inputValue()).replace('"day":1', '"day":2'));
  await user.inspect("send-again");
  await user.submit();
  await expect(user.rows("Records")).toContainText([`"1970-01-03","id":"${visit.id}"`, "1970-01-02"]);
});

test("a group shows members and lag, is reset and deleted", async ({ page, user }) => {
  const id = "billing/eu 1";
  const consumer = broker.client("consume", "orders", "--group", id, "--from", "start", "--follow");
  await expect.poll(() => consumer.output.match(/EUR/g)?.length).toBe(600);
  await page.goto(`${broker.url}#/groups`);
  await user.click(id);
  await user.click("Members");
  await expect(user.rows("members")).toHaveText([/orders-2/]);
  await user.sees(/Coordinator Broker 1.*Protocol (classic|consumer).*Assignor \w+/);
  consumer.kill("SIGTERM");
  await consumer.ended;

  await user.click("Reset offsets");
  await user.fill({ "Reset to": "Shift by", Records: -100 });
  await user.click("Preview");
  await user.sees("300 records will be read again, 0 skipped");
  await user.inspect("reset");
  await user.act("Reset", { confirm: id });
  await expect(user.rows("Lag by partition")).toHaveText(Array(3).fill(/100200100 [\d.]+ min/));
  await expect(page.getByRole("img", { name: "Chart: Total lag" })).toBeVisible();
  await user.sees("Records 300");
  await user.sees(/Oldest unread record [\d.]+ (s|min)/);
  await user.inspect("group");
  await user.act("Delete", { confirm: id });
  await user.sees("No groups yet");
});

test("a member is removed, and the rebalances say so", async ({ page, user }) => {
  const consumer = broker.client("consume", "orders", "--group", "audit", "--from", "start");
  await expect.poll(() => consumer.output).toContain("EUR");
  await page.goto(`${broker.url}#/groups?id=audit&tab=members`);
  await user.act("Remove");
  await user.click("Rebalances");
  await expect(user.rows("Rebalances")).toContainText(["joined", "left (removed by an operator)", "joined"]);
  await user.inspect("rebalances");
  consumer.kill("SIGTERM");
  await consumer.ended;
  await expect(() => broker.api("DELETE", "group?id=audit")).toPass();
});

test("one group catches up, another falls behind, and time ranks them", async ({ page, user }) => {
  await Promise.all(["busy", "old"].map((name) => broker.api("POST", "topics", { name, partitions: 1 })));
  const written = (count, hoursAgo) => Array(count).fill({ value: "v", timestampMs: Date.now() - hoursAgo * 36e5 });
  await Promise.all([broker.produce("busy", written(20_000, 1)), broker.produce("old", written(1000, 5))]);
  const commit = (id, topic, newOffset) =>
    broker.api("POST", `group/reset?id=${id}`, [{ topic, partition: 0, newOffset }]);
  let step = 0;
  // Both groups work on for as long as the page takes to show it.
  const meanwhile = (shows) =>
    expect(async () => {
      await Promise.all([commit("quick", "busy", ++step * 10), commit("slow", "old", step)]);
      for (const value of "abc") await broker.api("POST", "topics/old/records", { value });
      // Each question is a sample for the trend.
      await broker.api("GET", "groups");
      await shows({ timeout: 1500 });
    }).toPass({ timeout: 100_000, intervals: [0] });

  // A chart's labels are only pixels, so each canvas notes the times that it has drawn.
  await page.addInitScript(() => {
    const { clearRect, fillText } = CanvasRenderingContext2D.prototype;
    CanvasRenderingContext2D.prototype.clearRect = function (...area) {
      this.canvas.times = [];
      clearRect.apply(this, area);
    };
    CanvasRenderingContext2D.prototype.fillText = function (text, ...place) {
      if (/^\d\d:\d\d/.test(text)) this.canvas.times.push(text);
      fillText.call(this, text, ...place);
    };
  });
  await page.goto(`${broker.url}#/groups`);
  await meanwhile((briefly) =>
    expect(user.rows("groups")).toHaveText(
      [/^slow5(\.\d)? hFalling behindretention overtakes it in \d+ d/, /^quick1(\.\d)? hCatching upcaught up in \d+/],
      briefly,
    ),
  );
  await user.click("slow");
  await meanwhile((briefly) => expect(page.getByRole("article")).toContainText("more slowly than producers", briefly));
  await user.inspect("falling-behind");
  // On a phone the charts are equally wide, so the same range of time has the same labels.
  await page.setViewportSize({ width: 390, height: 800 });
  await expect(async () => {
    const [times, ...others] = await page.locator(".chart canvas").evaluateAll((all) => all.map((one) => one.times));
    expect(times.length).toBeGreaterThan(1);
    expect(others).toEqual([times, times]);
  }).toPass({ timeout: 60_000 });
  for (const id of ["quick", "slow"]) await broker.api("DELETE", `group?id=${id}`);
});

test("a share group shows members, start offsets and lag, and is reset", async ({ page, user }) => {
  const reset = ["share", "reset", "packing", "--topic", "orders", "--to-offset", "150", "--execute"];
  await finish(broker.client(...reset));
  await page.goto(`${broker.url}#/groups`);
  await expect(user.rows("groups")).toHaveText([/packing.*share.*orders.*150/]);
  await user.click("packing");
  await user.sees("Start offset");
  await user.click("Reset offsets");
  await user.click("Preview");
  await user.act("Reset", { confirm: "packing" });
  await user.sees("lag 600");
  const worker = broker.client("share", "consume", "orders", "--group", "packing");
  await user.click("Members");
  await expect(user.rows("members")).toHaveText([/orders-2/]);
  await user.sees("lag 0");
  worker.kill("SIGKILL");
  await worker.ended;
  await user.act("Remove");
  await user.sees("The group has no members");
});

test("a queue shows what is in flight and its dead letters, which are sent again", async ({ page, user }) => {
  await Promise.all(["mails", "mails-dead"].map((name) => broker.api("POST", "topics", { name })));
  await broker.api("PATCH", "configs/group?name=mailer", { "fastlog.share.dead.letter.topic": "mails-dead" });
  await broker.produce("mails", [{ value: "<b>first</b>" }, { value: "second" }]);
  const work = (job, ...more) =>
    broker.client("share", "consume", "mails", "--group", "mailer", "--from", "start", "--exec", job, ...more);
  await work("exit 65", "--count", "2").ended;
  await expect.poll(async () => (await broker.api("GET", "topics/mails-dead")).partitions.items[0].endOffset).toBe(2);
  await page.goto(`${broker.url}#/groups?id=mailer`);
  await user.click("Dead letters");
  await expect(user.rows("Dead letters")).toHaveText([/<b>first<\/b>/, /mails-0 at 1rejected1second/]);
  await user.act("Send again");
  await expect(user.rows("Dead letters")).toHaveText([/Sent again$/, /Send again$/]);
  await user.inspect("dead-letters");

  // The job holds its record for as long as its worker lives.
  const worker = work("while kill -0 $PPID 2>/dev/null; do sleep 0.2; done");
  await user.click("Lag");
  await user.sees(/In flight 1.*Given up 2/);
  await user.inspect("queue");
  worker.kill("SIGKILL");
});

test("transactions and subscriptions to client metrics are listed", async ({ page, user }) => {
  await finish(broker.client("produce", "ledger", "--transactional-id", "ledger-writer"), "entry\n");
  await page.goto(`${broker.url}#/transactions`);
  await expect(user.rows("transactions")).toHaveText([/ledger-writer.*CompleteCommit/]);
  await user.click("Client metrics");
  await user.sees("No client has pushed metrics");
  await user.act("Add subscription", { Name: "everything" });
  await user.click("Subscriptions");
  await user.click("everything");
  await user.sees("30000 (30 s)");
  await user.act("Delete", { confirm: "everything" });
  await user.sees("No subscriptions");
});

test("a mirror shows its lag, and is paused and resumed", async ({ page, user }) => {
  const copy = await startBroker();
  await finish(copy.client("mirror", "create", "old", "--from", broker.address, "--topics", "orders"));
  await page.goto(`${copy.url}#/mirrors`);
  await user.click("old");
  await expect(user.rows("topics")).toHaveText([/ordersMirroring30/]);
  await expect(page.getByRole("img", { name: "Chart: Lag" })).toBeVisible();
  expect((await copy.api("GET", "mirrors/old")).history.at(-1).lagRecords).toBe(0);
  await user.inspect("mirror");
  await user.act("Pause");
  await expect(user.rows("topics")).toHaveText([/Paused/]);
  await user.click("orders");
  await user.sees("This topic is a read-only copy of mirror old");
  await user.sees("Copy: paused");
  await expect(page.getByRole("button", { name: /^(Produce|Delete all records|Add partitions)$/ })).toHaveCount(0);
  await user.inspect("mirrored-topic");
  await expect(copy.api("DELETE", "topics/orders/records")).rejects.toThrow("read-only copy of mirror old");
  await user.click("old");
  await user.click("Cluster");
  await expect(page.getByRole("article").filter({ hasText: "mirror" })).toContainText(/old.*paused/);
  await page.goBack();
  await user.act("Resume");
  await user.click("Topics");
  await expect(user.rows("topics")).toHaveText([/orders.*Copy: mirroring/]);
  copy.child.kill("SIGKILL");
});

test("a topic's page shows its Iceberg table", async ({ page, user }) => {
  await page.goto(`${broker.url}#/topics?id=orders`);
  await user.click("Iceberg");
  await user.sees("fastlog table create orders");

  await broker.api("POST", "topics", { name: "plain", partitions: 3 });
  await broker.produce("plain", orders(3));
  await finish(broker.client("table", "create", "plain", "--values", "schema", "--commit-interval-ms", "100"));
  await expect.poll(() => broker.api("GET", "topics/plain/tables")).toMatchObject([{ lag: 0, rejected: 3 }]);
  await finish(broker.client("table", "pause", "plain"));
  expect(await broker.api("GET", "topics/orders/tables")).toEqual([]);
  await page.goto(`${broker.url}#/topics?id=plain&tab=iceberg`);
  await user.sees(/State Paused.*Lag 0.*Rows 0.*Rejected 3.*plain_rejected/);
  await user.inspect("iceberg");
});

test("an open tail does not keep the broker from stopping, and the page says that it is gone", async ({
  page,
  user,
}) => {
  await page.goto(`${broker.url}#/topics?id=orders&from=tail`);
  await expect(page.getByText("Live", { exact: true })).toBeVisible();
  broker.child.kill("SIGTERM");
  expect(await broker.child.ended).toBe(0);
  await user.click("Cluster");
  await user.sees("The broker does not answer");
});
