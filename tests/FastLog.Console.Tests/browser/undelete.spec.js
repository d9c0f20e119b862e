import { expect } from "@playwright/test";
import { orders, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterAll(stopAll);

test("a deleted topic comes back under another name, and one that is purged does not", async ({ page, user }) => {
  const broker = await startBroker();
  await broker.api("POST", "topics", { name: "orders", partitions: 3 });
  await broker.produce("orders", orders(30));
  await broker.api("POST", "group/reset?id=billing", [{ topic: "orders", partition: 0, newOffset: 1 }]);

  await page.goto(`${broker.url}#/topics?id=orders`);
  await user.click("Delete");
  await expect(user.dialog).toContainText(/billing \(Empty\)/);
  await user.submit({ confirm: "orders" });
  await user.sees("No topics yet");
  await broker.api("POST", "topics", { name: "orders", partitions: 1 });

  await user.click("Deleted topics");
  await expect(user.rows("deleted topics")).toHaveText([/orders3.*KiB/]);
  await user.inspect("deleted-topics");
  await user.click("Restore");
  await user.submit();
  await user.sees("already exists");
  await user.submit({ Name: "old-orders" });
  await expect(user.rows("Records")).toHaveCount(30);
  await user.click("Consumers");
  await expect(user.rows("consumers")).toHaveText([/billing/]);

  await broker.api("DELETE", "topics/orders");
  await page.goto(`${broker.url}#/topics?show=deleted`);
  await user.act("Purge", { confirm: "orders" });
  await user.sees("No deleted topic is kept");
});
