// What the console shows is so, and what people paste is understood.
import { expect } from "@playwright/test";
import { writeFileSync } from "node:fs";
import { finish, start, startBroker, startCluster, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.describe("one broker", () => {
  let broker;
  test.beforeAll(async () => void (broker = await startBroker("schema.registry.listeners=http://127.0.0.1:0")));
  test.afterAll(stopAll);

  const create = (name, more) => broker.api("POST", "topics", { name, ...more });
  const write = (topic, record) => broker.api("POST", `topics/${topic}/records`, record);

  test("a link to a record does not show the one that has its offset in a new topic", async ({ page, user }) => {
    const timestampMs = Date.now();
    await broker.produce("linked", [{ value: "the first life", timestampMs }]);
    await page.goto(`${broker.url}#/topics?id=linked`);
    await user.click("0", user.rows("Records"));
    await expect(user.dialog).toContainText("the first life");
    const opened = page.url();
    await user.click("Link to this record");
    await expect(page).toHaveURL(/limit=1/);
    await page.reload();
    await expect(user.dialog).toContainText("the first life");
    const linked = page.url();

    await page.goto("about:blank");
    await broker.api("DELETE", "topics/linked");
    await broker.produce("linked", [{ value: "the other life", timestampMs }]);
    await page.goto(linked);
    await expect(page.locator("p.empty")).toContainText("The record of this link is gone");
    await expect(page.locator("main")).not.toContainText("the other life");
    await page.goto("about:blank");
    await page.goto(opened);
    await expect(page.getByRole("alert")).toContainText("the topic was created again");
    await expect(user.dialog).toHaveCount(0);
    await user.click("0", user.rows("Records"));
    await expect(user.dialog).toContainText("the other life");
  });

  test("dead letters follow their topic, and one that fails again says so", async ({ page, user }) => {
    await Promise.all([create("jobs"), create("jobs-dead", { partitions: 2 })]);
    await broker.api("PATCH", "configs/group?name=workers", { "fastlog.share.dead.letter.topic": "jobs-dead" });
    await write("jobs", { value: "first" });
    const worker = broker.client(..."share consume jobs --group workers --from start --exec".split(" "), "exit 65");
    await expect.poll(async () => (await broker.api("GET", "group/dead-letters?id=workers")).log.records).toBe(1);
    await page.goto(`${broker.url}#/groups?id=workers&tab=dead+letters`);
    const letters = user.rows("Dead letters");
    await expect(letters).toHaveText([/first/]);
    await write("jobs", { value: "second" });
    await expect(letters).toHaveText([/first/, /second/]);
    await user.act("Send again");
    await expect(letters).toHaveText([/firstFailed again$/, /secondSend again$/, /at 2.*firstSend again$/]);
    worker.kill("SIGKILL");

    await user.click("Lag");
    await user.sees(/Waiting to be copied 0.*In the dead letter topic 3/);
    await user.click("Dead letters");
    await expect(letters).toHaveCount(3);
    await broker.api("DELETE", "topics/jobs-dead/records");
    await user.sees("No dead letters here");
  });

  test("the chart of the lag does not pass a partial total for the whole", async ({ page }) => {
    await create("parts");
    await write("parts", { value: "one" });
    await broker.api("POST", "group/reset?id=readers", [{ topic: "parts", partition: 0, newOffset: 1 }]);
    const legend = page.locator("section", { hasText: "Total lag" }).locator(".legend");
    async function openWith(isPartial) {
      await page.route(/api\/v1\/group\?/, async (route) => {
        const { group, history, ...rest } = await (await route.fetch()).json();
        const samples = history.map((sample) => ({ ...sample, isPartial }));
        await route.fulfill({ json: { ...rest, group: { ...group, missing: 1 }, history: samples } });
      });
      await page.goto("about:blank");
      await page.goto(`${broker.url}#/groups?id=readers`);
    }
    await openWith(true);
    await expect(legend).toContainText("Records –At least 0");
    // A silent leader leaves only the samples from before.
    await openWith(false);
    await expect(legend).toContainText("Records –at");
    await page.unrouteAll({ behavior: "ignoreErrors" });
  });

  test("a schema's default must fit its type", async ({ page, user }) => {
    const Schema = JSON.stringify({ type: "record", name: "R", fields: [{ name: "n", type: "int", default: "x" }] });
    await page.goto(`${broker.url}#/schemas`);
    await user.click("Register schema");
    await user.fill({ Subject: "counts-value", Schema }, user.dialog);
    await user.click("Check");
    await user.sees('the default of R.n is "x", which is no int');
    await user.submit();
    await expect(page.getByRole("alert")).toHaveText([/which is no int/, /which is no int/]);
    expect((await broker.api("GET", "subjects?search=counts")).total).toBe(0);
  });

  test("pasted names and values lose their spaces and quotes, and data keeps them", async ({ page, user }) => {
    await page.goto(`${broker.url}#/schemas`);
    await user.act("Register schema", { Subject: "audit-value ", Schema: '"string"' });
    expect((await broker.api("GET", "subject?name=audit-value")).version).toBe(1);
    await broker.api("POST", "subject?name=spaced+", { type: "AVRO", text: '"string"' });
    await user.click("Schemas");
    await user.fill({ "Search subjects": ' "audit-value" ' });
    await expect(user.rows("subjects")).toHaveText([/audit-value/]);
    await user.fill({ "Search subjects": "spaced " });
    await user.click("spaced");
    await user.act("Delete", { confirm: "spaced" });
    expect((await broker.api("GET", "subjects?deleted=true")).items).toMatchObject([{ subject: "spaced " }]);

    await user.click("Topics");
    await user.act("Create topic", { Name: "\u00a0pasted\u200b " });
    for (const id of ["ORD-1", "ORD-1 ", "ORD-10"]) await write("pasted", { value: JSON.stringify({ id }) });
    await user.click("Records");
    for (const [Field, text, offset] of [
      ["id ", "ORD-1 ", /^0/],
      ["id", '"ORD-1 "', /^1/],
      ['"id":', ' "ORD-1",', /^0/],
      ["", " ORD-10 ", /^2/],
    ]) {
      await user.fill({ Field, "Search for": text });
      await user.click("Show");
      await expect(user.rows("Records")).toHaveText([offset]);
    }
    await user.act("Produce", { Key: " key ", Value: "value" });
    expect(await (await fetch(`${broker.url}api/v1/topics/pasted/records/0/3/key`)).text()).toBe(" key ");
  });
});

test.describe("own brokers", () => {
  test.afterEach(stopAll);

  test("a user without rights learns that lists leave things out", async ({ page, user }, testInfo) => {
    const broker = await startBroker(
      "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
      "sasl.enabled.mechanisms=SCRAM-SHA-512",
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users=User:admin;User:ANONYMOUS",
    );
    await Promise.all(["admin", "guest"].map((name) => finish(broker.client("user", "add", name), "secret\n")));
    const logIn = (User) => user.fill({ User, Password: "secret" }).then(() => user.click("Log in"));
    const plans = page.getByRole("link", { name: /^Plan / });
    await page.goto(`${broker.url}#/groups`);
    await logIn("admin");
    await user.sees("No groups yet");
    await user.click("Cluster");
    await user.click("Broker 1");
    await expect(plans).toHaveCount(1);
    await expect(page.locator("main")).not.toContainText("your ACLs");

    await user.click("Log out admin");
    await logIn("guest");
    await user.sees("Lists and counts have only what your ACLs let you see");
    await expect(plans).toHaveCount(0);
    await user.click("Topics");
    await user.sees("No topics here that your ACLs let you see");
    await user.click("Groups");
    await user.sees("No groups here that your ACLs let you see");

    const { brokers } = await (await page.request.get(`${broker.url}api/v1/cluster`)).json();
    const config = testInfo.outputPath("guest.properties");
    writeFileSync(
      config,
      `security.protocol=SASL_PLAINTEXT
sasl.mechanism=SCRAM-SHA-512
sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="guest" password="secret";`,
    );
    expect(brokers[0].address).toMatch(/^127\.0\.0\.1:\d+$/);
    const [ofGuest, ofSuperUser] = await Promise.all([
      finish(start("group", "list", "-b", brokers[0].address, "--command-config", config)),
      finish(broker.client("group", "list")),
    ]);
    expect(ofGuest).toContain("only the groups that your ACLs let you describe");
    expect(ofSuperUser).not.toContain("ACLs");
  });

  test("without a majority, events are shown and the rest says that it needs a controller", async ({ page, user }) => {
    const [first, ...others] = await startCluster();
    // Events reach a broker with the answers to its heartbeats, and it serves only after such an answer. So it knows
    // of its own registration, whereas a later event could be lost with the controller.
    const running = async () => (await first.api("GET", "cluster")).brokers.filter((broker) => !broker.fenced);
    await expect.poll(running).toHaveLength(3);
    others.forEach(({ child }) => child.kill("SIGKILL"));
    await expect.poll(async () => (await first.api("GET", "cluster/freshness")).cause).toContain("no majority");

    const why = "This needs a controller, but nodes 2 and 3 do not answer";
    await page.goto(`${first.url}#/reassignments`);
    await expect(page.getByRole("alert")).toContainText(why);
    await expect(page.getByRole("alert")).not.toContainText("cannot be reached");
    await user.click("Events");
    await expect(user.rows("events").filter({ hasText: "Broker 1 registered" }).first()).toBeVisible();
    await user.sees("new events come only from node 1");
    await expect(first.api("GET", "export")).rejects.toThrow(why);
    // A change that has waited for the controller in vain would say that it may still take effect.
    await expect(first.api("POST", "topics", { name: "late" })).rejects.toThrow(/2 are needed\. Start nodes 2 and 3/);
  });
});
