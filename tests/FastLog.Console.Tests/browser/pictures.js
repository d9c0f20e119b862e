// Takes the pictures of the manual from a cluster at work: node pictures.js FOLDER
// With a number of topics behind the folder it goes on: it adds them, kills a broker, and takes every view again.
import { chromium } from "@playwright/test";
import { setTimeout as sleep } from "node:timers/promises";
import { finish, startCluster, stopAll } from "./brokers.js";
import config from "./playwright.config.js";

const [folder, topicsCount = 0] = process.argv.slice(2);
const nodes = await startCluster("schema.registry.listeners=http://127.0.0.1:0", "default.replication.factor=3");
const [first] = nodes;
const browser = await chromium.launch(config.use.launchOptions);
const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });

async function take(name, view, { scheme = "light", then } = {}) {
  await page.emulateMedia({ colorScheme: scheme });
  await page.goto(`${first.url}#/${view}`);
  await page.reload();
  await page.locator("h1").waitFor();
  await page.waitForFunction(() => !/Loading…|Reading…/.test(document.body.textContent));
  await then?.();
  await sleep(700);
  await page.screenshot({ path: `${folder}/${name}.png` });
}

const click = (name) => page.getByRole("button", { name, exact: true }).first().click();
const field = (name, type, more) => ({ name, type, ...more });

async function registerOrders() {
  const fields = [field("id", "long"), field("status", "string"), field("cents", "int")];
  for (const more of [[field("coupon", "string")], [field("country", "string", { default: "DE" })]]) {
    const text = JSON.stringify({ type: "record", name: "Order", namespace: "shop", fields: [...fields, ...more] });
    await first.api("POST", "subject?name=orders-value", { type: "AVRO", text });
  }
}

/** Writes and reads at rates that swell and ebb. One group falls behind. */
async function work(seconds) {
  const clicks = first.client("produce", "clicks");
  const commit = (id, newOffset) =>
    first.api(
      "POST",
      `group/reset?id=${id}`,
      [0, 1, 2].map((partition) => ({
        topic: "orders",
        partition,
        newOffset: Math.floor(newOffset / (1 + partition / 9)),
      })),
    );
  first.client("consume", "clicks", "--group", "analytics", "--follow", "--format", "");
  for (let at = 0, count = 0; at < 10 * seconds; at++) {
    const swell = 1.3 + Math.sin(at / 90) + Math.sin(at / 37) / 4;
    clicks.stdin.write(`${JSON.stringify({ page: `/products/${at}`, agent: "x".repeat(400) })}\n`.repeat(150 * swell));
    const order = {
      id: 48000 + at,
      status: ["placed", "paid", "packed", "shipped"][at % 4],
      cents: 990 + ((at * 7919) % 20000),
      country: ["DE", "FR", "NL"][count++ % 3],
    };
    await Promise.all([
      first.api("POST", "topics/orders/records", {
        key: `order-${order.id}`,
        value: JSON.stringify(order),
        valueSubject: "orders-value",
        partition: at % 3,
      }),
      at % 20 === 0 && commit("billing", (at / 3) * (0.75 + Math.sin(at / 200) / 6)),
      sleep(100),
    ]);
  }
}

async function takeTrouble() {
  for (let at = 0; at < topicsCount; at += 100) {
    const names = Array.from({ length: 100 }, (_, more) => `tenant-${at + more}.events`);
    await Promise.all(names.map((name) => first.api("POST", "topics", { name, replicas: 1 })));
  }
  await first.api("PATCH", "configs/group?name=mailer", { "fastlog.share.dead.letter.topic": "mails-dead" });
  await first.produce(
    "mails",
    ["ada", "bob", "eve"].map((to) => ({ value: JSON.stringify({ to, tries: 1 }) })),
  );
  const worker = (job, ...more) =>
    first.client("share", "consume", "mails", "--group", "mailer", "--from", "start", "--exec", job, ...more);
  await finish(worker("exit 65", "--count", "2"));
  worker("while kill -0 $PPID 2>/dev/null; do sleep 1; done");
  await sleep(15_000);
  nodes[2].child.kill("SIGKILL");
  const isDead = ({ brokers, controllers }) =>
    brokers.some((one) => one.fenced) && controllers.some((one) => one.offline);
  while (!(await first.api("GET", "cluster").then(isDead, () => false))) await sleep(500);
  const views = {
    cluster: "cluster",
    "dead-broker": "cluster?id=3",
    "dead-broker-partitions": "cluster?id=3&tab=partitions",
    broker: "cluster?id=2",
    "broker-clients": "cluster?id=2&tab=clients",
    topics: "topics?sort=records",
    consumers: "topics?id=orders&tab=consumers",
    groups: "groups",
    group: "groups?id=billing",
    queue: "groups?id=mailer",
    "dead-letters": "groups?id=mailer&tab=dead+letters",
    schemas: "schemas",
    schema: "schemas?id=orders-value",
  };
  for (const [name, view] of Object.entries(views))
    await take(name, view, { then: () => sleep(name === "topics" ? 2500 : 0) });
  const search = "topics?id=orders&field=status&search=PAID&ignoreCase=true";
  await take("search", search);
  await take("record", search, { then: () => page.locator("button.opens").first().click() });
  await take("download", search, { then: () => click("Download") });
  await take("empty", search, { then: () => click("Delete all records") });
  await take("reassign-topic", "topics?id=clicks&tab=partitions", { then: () => click("Reassign topic") });
  await take("plan", "reassignments?plan=topic&topic=archive&brokers=1,2&factor=2");
  await click("Start");
  await page.getByLabel("Throttle in MiB/s").fill("0.5");
  await page.locator("dialog button.primary").click();
  await page.getByText("to go").waitFor({ timeout: 60_000 });
  await take("moving", "reassignments");
}

process.on("SIGINT", () => stopAll().finally(() => process.exit(1)));
try {
  while ((await first.api("GET", "cluster")).brokers.filter(({ fenced }) => !fenced).length < 3) await sleep(200);
  for (const [name, partitions] of Object.entries({ orders: 3, clicks: 12, payments: 6, mails: 1, "mails-dead": 1 }))
    await first.api("POST", "topics", { name, partitions });
  await finish(first.client("topic", "create", "archive", "--replica-assignment", "1,1"));
  await first.produce("archive", Array(400).fill({ value: "x".repeat(100_000) }));
  await registerOrders();
  const working = work(75);
  await sleep(68_000);
  await take("console-cluster", "cluster");
  await take("console-group", "groups?id=billing", { then: () => sleep(6000) });
  await take("console-records", "topics?id=orders", { scheme: "dark" });
  await working;
  if (topicsCount) await takeTrouble();
} finally {
  await browser.close();
  await stopAll();
}
