import { expect } from "@playwright/test";
import { finish, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterAll(stopAll);

test("the load of a producer that has left leads to its topic, its client and its keys", async ({ page, user }) => {
  const broker = await startBroker();
  await finish(broker.client("topic", "create", "quiet"));
  const keys = ["<b>hot</b>", "cold", "<b>hot</b>"];
  await broker.produce(
    "orders",
    keys.map((key) => ({ key, value: "x".repeat(50_000) })),
  );

  await page.goto(broker.url);
  await user.click("Top");
  await user.fill({ Time: "60" });
  await expect(user.rows("usage")).toHaveText([/^orders.*KB\/s.* ago–$/, /^quiet0 B\/s.*––$/]);
  await user.inspect("top");
  await user.click("orders");
  await expect(user.rows("usage")).toHaveText([/User:ANONYMOUS at 127.0.0.1.*KB\/s/]);
  await user.click("Partitions");
  await user.click("Sample keys");
  await expect(user.rows("keys")).toHaveText([/^<b>hot<\/b>2/, /^cold1/]);
  await user.inspect("top-keys");
});
