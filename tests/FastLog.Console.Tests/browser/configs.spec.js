import { expect } from "@playwright/test";
import { finish, freeAddress, start, startBroker, stopAll } from "./brokers.js";
import { startProvider } from "./provider.js";
import { test } from "./user.js";

let broker;

test.beforeAll(async () => {
  broker = await startBroker(
    "schema.registry.listeners=http://127.0.0.1:0",
    "log.roll.hours=48",
    "topic.rules.max.partitions=50",
  );
});
test.afterAll(stopAll);

// The certificate is from a CA of the test's own.
test.use({ ignoreHTTPSErrors: true });

const configRow = (user, name, table = "configs") =>
  user.rows(table).filter({ has: user.page.getByText(name, { exact: true }) });

test("an override is typed with its unit, and the page and the history say what it replaces", async ({
  page,
  user,
}) => {
  await broker.api("PATCH", "configs/broker", { "log.retention.ms": "30 d" });
  await broker.api("POST", "topics", { name: "orders", configs: { "segment.ms": "1h" } });
  const retention = configRow(user, "retention.ms");
  await page.goto(`${broker.url}#/topics?id=orders&tab=configuration&changed=true`);
  await expect(configRow(user, "segment.ms")).toContainText("Without this override: 2 d, from the properties file");
  await expect(retention).toContainText(/2592000000 \(30 d\)All brokers/);

  await user.click("Edit", retention);
  await user.sees("there is no override to remove here");
  await expect(page.getByLabel(/Remove the override/)).toHaveCount(0);
  await user.submit({ Value: "1M" });
  await user.sees("or a time such as 7d");
  await user.submit({ Value: "7 d" });
  await expect(retention).toContainText("604800000 (7 d)Without this override: 30 d, from all brokers");
  await user.inspect("override");
  await user.act("Edit", { "Remove the override instead": true }, retention);
  await expect(retention).toContainText(/2592000000 \(30 d\)All brokers/);

  await user.click("History");
  await user.fill({ "Search changes": "was 30 d" });
  await expect(user.rows("changes")).toHaveText([/retention.ms=7 d \(was 30 d, from all brokers\)$/]);
});

test("a broker's override is removed where it is set", async ({ page, user }) => {
  await broker.api("PATCH", "configs/broker", { "log.retention.bytes": "2 GiB" });
  await broker.api("PATCH", "configs/broker?name=1", { "log.retention.bytes": "1.5 GiB" });
  const row = configRow(user, "log.retention.bytes");
  await page.goto(`${broker.url}#/cluster?id=1&tab=configuration&search=log.retention.bytes`);

  await user.act("Edit", { Value: "3 GiB", "For all brokers": true }, row);
  await user.sees("Broker 1 keeps its own value");
  await expect(row).toContainText("(1.5 GiB)Without this override: 3 GiB, from all brokers");
  await user.act("Edit", { "For all brokers": true, "Remove the override instead": true }, row);
  await expect(row).toContainText(/\(3 GiB\).*All brokers/);
  await user.click("Edit", row);
  await page.getByLabel("For all brokers", { exact: true }).uncheck();
  await user.submit({ "Remove the override of all brokers instead": true });
  await expect(row).toContainText(/-1\s*Default/);

  await user.click("Rules");
  await user.click("Edit", configRow(user, "topic.rules.max.partitions", "rules"));
  await user.submit({ Value: "" });
  await user.sees("This rule comes from the properties file");
});

test("a new subscription does not replace one of the same name", async ({ page, user }) => {
  await page.goto(`${broker.url}#/client-metrics?tab=subscriptions&name=all`);
  await user.act("Add subscription", { Name: "all", Interval: "2 min" });

  await user.click("Add subscription");
  await user.submit({ Name: "all ", Metrics: "org.apache.kafka.producer." });

  await user.sees("Subscription all exists already");
  const { items } = await broker.api("GET", "configs/client-metrics?name=all&changed=true");
  expect(items.map(({ value }) => value)).toEqual(["120000", "*"]);
});

test("sampled keys are decoded, also by the command", async ({ page, user }) => {
  await broker.api("POST", "topics", { name: "keyed" });
  const text = JSON.stringify({ type: "record", name: "Id", fields: [{ name: "customer", type: "string" }] });
  await broker.api("POST", "subject?name=keyed-key", { type: "AVRO", text });
  await broker.api("POST", "topics/keyed/records", { key: '{"customer":"ada"}', keySubject: "keyed-key", value: "v" });
  await broker.api("POST", "topics/keyed/records", { key: "000000000000002a", value: "00", hex: true });
  await broker.api("POST", "topics/keyed/records", { key: "0102", value: "00", hex: true });

  await page.goto(`${broker.url}#/top?tab=partitions&topic=keyed&partition=0`);

  const cells = user.rows("keys").locator("td:first-child");
  await expect(cells).toHaveText(['schema{"customer":"ada"}', "int6442", "0x0102"]);
  const registry = /Schema registry on (\S+)/.exec(broker.child.output)[1];
  const words = `top --by key --topic keyed --partition 0 --decode --schema-registry ${registry}`.split(" ");
  expect(await finish(broker.client(...words))).toMatch(/\{"customer":"ada"\} \(schema\).*\n42 \(int64\).*\n0x0102/);
});

test("no old rows stand under a new heading while a filter loads", async ({ page, user }) => {
  await broker.produce("busy", [{ value: "v" }]);
  for (const [view, table, filtered, heading] of [
    ["history", "changes", /changes\?.*resource=busy/, "Changes of topic busy"],
    ["top?seconds=60", "usage", /top\?.*user=nobody/, "The present load of nobody"],
  ]) {
    const { promise: isReleased, resolve: release } = Promise.withResolvers();
    await page.route(filtered, (request) => isReleased.then(() => request.fulfill({ status: 503, json: {} })));
    await page.goto(`${broker.url}#/${view}`);
    await expect(user.rows(table).first()).toBeVisible();

    await page.goto(`${broker.url}#/${view}${table === "usage" ? "&user=nobody" : "?type=topic&resource=busy"}`);

    await user.sees(heading);
    await user.sees("Loading…");
    await expect(user.rows(table)).toHaveCount(0);
    release();
    await user.sees("Try again");
    await expect(user.rows(table)).toHaveCount(0);
    await page.unrouteAll({ behavior: "ignoreErrors" });
  }
});

test("over HTTPS, users of passwords and of single sign-on are named in History and Top", async ({
  page,
  context,
  user,
}) => {
  const address = await freeAddress();
  const url = `https://${address.replace("127.0.0.1", "localhost")}/`;
  const [provider] = await Promise.all([startProvider(url), finish(start("tls", "dev", "keys"))]);
  try {
    const secured = await startBroker(
      "listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
      `http.listeners=https://${address}`,
      "ssl.keystore.location=keys/broker.pem",
      "sasl.enabled.mechanisms=SCRAM-SHA-512,OAUTHBEARER",
      `sasl.oauthbearer.jwks.endpoint.url=${provider.issuer}/jwks`,
      `sasl.oauthbearer.expected.issuer=${provider.issuer}`,
      "sasl.oauthbearer.expected.audience=fastlog",
      "sasl.oauthbearer.sub.claim.name=login",
      `http.console.oidc.issuer.url=${provider.issuer}`,
      `http.console.oidc.base.url=${url}`,
      "http.console.oidc.client.id=console",
      "http.console.oidc.client.secret=console-secret",
      "http.console.oidc.scopes=kafka",
    );
    await finish(secured.client("user", "add", "bob"), "bob-secret\n");

    await page.goto(`${url}#/topics`);
    await user.click("Log in with single sign-on");
    await user.fill({ Name: "ada" });
    await user.click("Continue");
    await user.act("Create topic", { Name: "of-ada" });
    await user.click("Records");
    await user.act("Produce", { Value: "first" });
    expect(await context.cookies(`${url}api/v1/session`)).toMatchObject([{ secure: true, httpOnly: true }]);
    await user.click("Security");
    await user.click("Delete");
    await expect(user.dialog).not.toContainText("This is you");

    await context.clearCookies();
    await page.reload();
    await user.fill({ User: "bob", Password: "bob-secret" });
    await user.click("Log in");
    await user.click("Delete");
    await expect(user.dialog).toContainText("This is you");
    await user.click("Close");
    await user.click("Quotas");
    await user.act("Set quota", { User: "ada", Limit: "1.5 MiB/s" });
    await expect(user.rows("quotas")).toHaveText([/user ada.*1.5 MiB\/s/]);

    await user.click("History");
    await expect(user.rows("changes").first()).toHaveText(/User:bob.*quota-changed.*producer_byte_rate=1.5 MiB\/s/);
    await user.click("User:ada");
    await expect(user.rows("changes")).toHaveText([/User:ada.*topic-created.*of-ada/]);
    await page.goto(`${url}#/top?seconds=60&tab=users`);
    await user.click("User:ada");
    await user.sees("The present load of User:ada");
    await expect(user.rows("usage")).toHaveText([/^of-ada/]);
  } finally {
    provider.stop();
  }
});
