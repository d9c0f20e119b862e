import { expect } from "@playwright/test";
import { finish, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterAll(stopAll);

test("errors in Top lead to the refused client, and a throttled one is named as slow", async ({ page, user }) => {
  const broker = await startBroker();
  await page.goto(broker.url);
  await user.click("Trouble");
  await user.sees("No client was refused.");

  await finish(broker.client("topic", "create", "small", "--config", "max.message.bytes=1000"));
  await expect(broker.produce("small", [{ value: "x".repeat(5000) }])).rejects.toThrow();
  await user.click("Top");
  await user.fill({ Time: "60", Order: "Errors" });
  await expect(user.rows("usage").first()).toContainText("small");
  await user.rows("usage").first().locator('td[data-title="Errors/s"] a').click();
  await user.sees("for topic small");
  await expect(user.rows("refusals")).toHaveText([
    /User:ANONYMOUS at 127.0.0.1ProducesmallMESSAGE_TOO_LARGE Writes are lost.*max.message.bytes.1.* ago$/,
  ]);
  await user.inspect("trouble-refused");

  await user.click("Show all");
  await expect(finish(broker.client("topic", "describe", "missing"))).rejects.toThrow();
  await user.click("Routine");
  await expect(user.rows("routine errors").filter({ hasText: "missing" })).toHaveText([/UNKNOWN_TOPIC_OR_PARTITION/]);

  await finish(broker.client("quota", "set", "producer_byte_rate=10000", "--user-default"));
  await broker.produce("busy", [{ value: "x".repeat(150_000) }]);
  await user.click("Slow");
  await expect(user.rows("slow requests").filter({ hasText: "throttled" })).toHaveText([/Producebusy.*quota .*KiB/]);
  await user.inspect("trouble-slow");
});
