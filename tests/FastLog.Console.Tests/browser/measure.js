// Measures what the console costs a broker on Linux: node measure.js [TOPICS GROUPS]
import { chromium } from "@playwright/test";
import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { finish, orders, startBroker, stopAll } from "./brokers.js";
import config from "./playwright.config.js";

const [topics = 10, groups = 5] = process.argv.slice(2).map(Number);
const broker = await startBroker();
const browser = await chromium.launch(config.use.launchOptions);

async function inBatches(count, make) {
  for (let first = 0; first < count; first += 50)
    await Promise.all(Array.from({ length: Math.min(50, count - first) }, (_, at) => make(first + at)));
}

async function open(view, context = browser) {
  const page = await context.newPage();
  await page.goto(`${broker.url}#/${view}`);
  await page.locator("tbody tr").first().waitFor();
  return page;
}

async function cpuPercent(seconds = 40) {
  const ticks = () =>
    readFileSync(`/proc/${broker.child.pid}/stat`, "utf8")
      .split(" ")
      .slice(13, 15)
      .reduce((user, system) => +user + +system);
  await sleep(3000);
  const before = ticks();
  await sleep(seconds * 1000);
  return (ticks() - before) / seconds;
}

async function recordsPerSecond() {
  const output = await finish(broker.client("bench", "produce", "--records", "10000000", "--json"));
  await broker.api("DELETE", "topics/load");
  return /"recordsPerSecond": ?(\d+)/.exec(output)[1];
}

try {
  await inBatches(topics, (at) => broker.api("POST", "topics", { name: `topic-${at}`, partitions: at ? 1 : 3 }));
  await broker.produce("topic-0", orders(300));
  await inBatches(groups, (at) =>
    broker.api("POST", `group/reset?id=group-${at}`, [{ topic: `topic-${at % topics}`, partition: 0, newOffset: 0 }]),
  );
  // The runtime compiles code again when it has run some dozen times, which takes an open console several minutes.
  for (let round = 0; round < 150; round++) {
    const paths = ["cluster", "traffic", "topics", "groups", "group?id=group-0"];
    await Promise.all([sleep(150), ...paths.map((path) => broker.api("GET", path))]);
  }
  for (const view of ["cluster", "topics", "groups", "groups?id=group-0"]) {
    const page = await open(view);
    const figures = await page.evaluate(() => ({
      firstPaintMs: performance.getEntriesByName("first-contentful-paint")[0]?.startTime,
      tableMs: Math.round(performance.now()),
      bytes: performance.getEntries().reduce((sum, entry) => sum + (entry.transferSize ?? 0), 0),
    }));
    console.log(view, JSON.stringify({ ...figures, cpuPercent: await cpuPercent() }));
    await page.close();
  }
  console.log("no console: cpuPercent", await cpuPercent(20));
  await recordsPerSecond();
  for (const count of [0, 10, 0, 10, 0, 10]) {
    const context = await browser.newContext();
    await inBatches(count, () => open("cluster", context));
    await sleep(3000);
    console.log(count, "consoles: records/s", await recordsPerSecond());
    await context.close();
  }
} finally {
  await browser.close();
  await stopAll();
}
