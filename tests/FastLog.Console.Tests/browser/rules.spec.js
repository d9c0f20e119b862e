import { expect } from "@playwright/test";
import { finish, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterAll(stopAll);

test("a rule that is set in the console refuses a topic with one replica", async ({ page, user }) => {
  const broker = await startBroker();
  const rule = user.rows("rules").filter({ hasText: "topic.rules.min.replicas" });

  await page.goto(broker.url);
  await user.click("Rules");
  await user.act("Edit", { Value: 3 }, rule);
  await expect(rule.locator("code")).toHaveText("3");
  await user.inspect("rules");
  const { rules } = JSON.parse(await finish(broker.client("topic", "rules", "--json")));
  expect(rules.filter(({ isSet }) => isSet)).toMatchObject([{ name: "topic.rules.min.replicas", value: "3" }]);

  await user.click("Topics");
  await user.click("Create topic");
  await user.submit({ Name: "orders", Replicas: 1 });
  await user.sees("breaks the rule topic.rules.min.replicas=3");
  await user.click("Close");

  await user.click("Rules");
  await user.act("Edit", { Value: "" }, rule);
  await expect(rule).toContainText("No rule");
  await finish(broker.client("topic", "create", "orders"));
});
