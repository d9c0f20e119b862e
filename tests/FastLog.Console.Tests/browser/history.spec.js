import { expect } from "@playwright/test";
import { finish, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterAll(stopAll);

test("the history names who deleted a topic, and the producer that made it again", async ({ page, user }) => {
  const broker = await startBroker();
  await Promise.all(["orders", "payments"].map((name) => broker.api("POST", "topics", { name })));
  await finish(broker.client("topic", "delete", "orders"));
  await broker.produce("orders", [{ value: "an order" }]);

  await page.goto(broker.url);
  await user.click("History");
  await user.sees("payments");
  await user.inspect("history");
  await user.click("orders");

  await expect(user.rows("changes")).toHaveText([
    /User:ANONYMOUS.* from 127\.0\.0\.1topic-created.*automatically/,
    /User:ANONYMOUSfastlog from 127\.0\.0\.1topic-deleted/,
    /fastlog-console from 127\.0\.0\.1topic-created/,
  ]);
  await page.getByRole("searchbox").fill("DELETED");
  await expect(user.rows("changes")).toHaveCount(1);
  const { changes } = JSON.parse(await finish(broker.client("history", "--topic", "orders", "--json")));
  expect(changes.map(({ kind }) => kind)).toEqual(["topic-created", "topic-deleted", "topic-created"]);
});
