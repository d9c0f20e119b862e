// What is confirmed is what was previewed, or nothing.
import { expect } from "@playwright/test";
import { finish, orders, startBroker, startCluster, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.describe("one broker", () => {
  let broker;

  const create = (name, partitions = 1) => broker.api("POST", "topics", { name, partitions });
  const configsOf = async (name) =>
    (await broker.api("GET", `configs/topic?name=${name}&changed=true`)).items.map((row) => `${row.name}=${row.value}`);
  const committedBy = async (id) =>
    (await broker.api("GET", `group?id=${id}`)).partitions.items.map(({ committed }) => committed);

  test.beforeAll(async () => {
    broker = await startBroker(
      "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
      "super.users=User:ANONYMOUS",
    );
  });
  test.afterAll(stopAll);

  test("a file is refused when it would change more than was shown", async ({ page, user }) => {
    await Promise.all([create("a"), create("b")]);
    await page.goto(`${broker.url}#/files`);
    await user.fill({
      File: "topics:\n  - { name: a, configs: { segment.ms: 77777 } }\n  - { name: b }",
      "Remove configs of its topics that it lacks": true,
    });
    await user.click("Show difference");
    await user.click("Make 1 change");
    for (const name of ["a", "b"]) await broker.api("PATCH", `configs/topic?name=${name}`, { "retention.ms": "-1" });
    await user.submit();
    await user.sees("other changes than those of the preview, or a topic was created again. Nothing was changed.");
    await expect(user.dialog).toHaveCount(0);
    await expect(user.rows("changes")).toHaveText([/^add.*segment/, /^remove.*retention/, /^remove.*retention/]);
    expect(await configsOf("a")).toEqual(["retention.ms=-1"]);
    await user.inspect("refused-preview");
    await user.act("Make 3 changes");
    await user.sees("Made 3 changes");
    expect(await configsOf("a")).toEqual(["segment.ms=77777"]);
  });

  test("a file of ACLs and quotas is kept while exporting, and an edit withdraws its preview", async ({
    page,
    user,
  }) => {
    const File = `acls:
  - { principal: pay, resource: topic, name: pay., pattern: prefixed, operations: [Write] }
quotas:
  - { user: pay, limits: { producer_byte_rate: 1000 } }`;
    const prune = "Remove ACLs of its users on its resources that it lacks";
    await page.goto(`${broker.url}#/files`);
    await user.fill({ File });
    await user.click("Show difference");
    await expect(user.rows("changes")).toHaveText([/quota.*producer_byte_rate–1000/, /acl.*Allow Write/]);
    await user.fill({ [prune]: true });
    await expect(user.rows("changes")).toHaveCount(0);

    await user.click("Export");
    await user.fill({ "Topics that begin with": "pay.", "ACLs and quotas of user": "pay" });
    await user.click("Write file");
    await user.sees(/No topic that you may describe begins with 'pay.'.*No ACL or quota of the user 'pay'/);
    await user.click("Apply");
    await expect(page.getByLabel("File", { exact: true })).toHaveValue(File);
    await expect(page.getByLabel(prune)).toBeChecked();

    await user.click("Show difference");
    await user.click("Make 2 changes");
    await broker.api("POST", "apply", { file: File.split("quotas")[0].replace("Write", "Read"), execute: true });
    await user.submit();
    await expect(user.rows("changes")).toHaveText([/quota/, /^add.*Allow Write/, /^remove.*Allow Read/]);
    await user.act("Make 3 changes");
    await user.click("Export");
    await user.click("Write file");
    await expect(page.getByLabel("Exported file")).toHaveText(
      /operations:\s+- Write\s+quotas.*producer_byte_rate: 1000/s,
    );
    await expect(page.locator("main")).not.toContainText("No ACL or quota");
  });

  test("a changed form withdraws the preview of a reset, and later records are not skipped", async ({ page, user }) => {
    await create("orders", 3);
    await broker.produce("orders", orders(9));
    const offsets = [0, 1, 2].map((partition) => ({ topic: "orders", partition, newOffset: 1 }));
    await broker.api("POST", "group/reset?id=billing", offsets);
    const reset = page.getByRole("button", { name: "Reset", exact: true });

    await page.goto(`${broker.url}#/groups?id=billing&tab=reset+offsets&to=latest&partition=2`);
    await user.sees("Partition 2 of which topic?");
    await user.click("Preview");
    await expect(user.rows("New offsets")).toHaveCount(3);
    await expect(page.getByLabel("Partition", { exact: true })).toHaveCount(0);
    await user.fill({ Topic: "orders", Partition: 2 });
    await expect(reset).toHaveCount(0);
    await user.click("Preview");
    await expect(user.rows("New offsets")).toHaveCount(1);
    await page.goBack();
    await expect(user.rows("New offsets")).toHaveCount(3);
    await expect(page.getByLabel("Topic", { exact: true })).toHaveValue("");
    await page.goForward();
    await expect(user.rows("New offsets")).toHaveCount(1);

    await reset.click();
    await expect(user.dialog).toContainText("This resets partition 2 of orders.");
    await broker.produce("orders", orders(9));
    // A change of the theme has the page read everything again.
    await Promise.all([page.waitForResponse(/group\/reset/), page.emulateMedia({ colorScheme: "dark" })]);
    await user.submit({ confirm: "billing" });
    await expect(user.dialog).toHaveCount(0);
    expect(await committedBy("billing")).toEqual([1, 1, 3]);
  });

  test("records that arrive while the dialog is open are not deleted", async ({ page, user }) => {
    await create("clicks");
    await broker.produce("clicks", [{ value: "old" }, { value: "old" }]);
    await page.goto(`${broker.url}#/topics?id=clicks`);
    await user.click("Delete all records");
    await expect(user.dialog).toContainText("up to 2 records in 1 partition");
    await broker.produce("clicks", [{ value: "fresh" }]);
    await user.submit({ confirm: "clicks" });
    await expect(user.rows("Records")).toHaveText([/fresh/]);
  });

  test("the Delete dialog says for how long the topic is kept, and holds to it", async ({ page, user }) => {
    const keep = (ms) => broker.api("PATCH", "configs/broker", { "delete.topic.retention.ms": ms });
    await Promise.all([create("kept"), create("erased")]);
    await broker.produce("kept", [{ value: "v" }]);
    await page.goto(`${broker.url}#/topics?id=kept`);
    await user.click("Its history");
    await expect(user.rows("changes")).toHaveText([/created.*kept/]);
    await page.goBack();
    await user.click("Delete");
    await expect(user.dialog).toContainText(/Last written at [\d-]{10} [\d:]{8}\..*Known producers: 1; .* [\d:]{8}\./);
    await expect(user.dialog).toContainText("You can restore it for 1 d");
    await user.submit({ confirm: "kept" });
    await user.sees("Deleted kept.");
    await page.goBack();
    await user.sees(/kept was deleted at .*, and is kept until/);
    await user.click("Deleted topics");
    await expect(user.rows("deleted topics")).toHaveText([/^kept/]);

    await page.goto(`${broker.url}#/topics?id=erased`);
    await user.click("Delete");
    await expect(user.dialog).toContainText("You can restore it");
    await keep("0");
    await user.submit({ confirm: "erased" });
    await expect(user.dialog).toContainText(/Nothing was changed.*It is erased at once, and cannot be restored/);
    await expect(user.dialog.getByRole("button", { name: "Delete" })).toBeDisabled();
    await user.inspect("delete-topic");
    await user.submit({ confirm: "erased" });
    await user.sees("Deleted erased.");
  });
});

test.describe("three brokers", () => {
  let nodes, first;

  const partitionsOf = async (topic) => (await first.api("GET", `topics/${topic}`)).partitions.items;
  const placesOf = async (topic) => (await partitionsOf(topic)).map((row) => `${row.replicas} led by ${row.leader}`);

  test.describe.configure({ mode: "serial" });
  test.beforeAll(async () => {
    [first] = nodes = await startCluster("auto.leader.rebalance.enable=false");
    await expect
      .poll(async () => (await first.api("GET", "cluster")).brokers.filter((broker) => !broker.fenced))
      .toHaveLength(3);
  });
  test.afterAll(stopAll);

  test("the way back of a drain takes back only what the drain did", async ({ page, user }) => {
    const run = (...args) => finish(first.client(...args));
    await run("topic", "create", "wide", "--replica-assignment", "1:2:3,1:2:3");
    await run("topic", "create", "narrow", "--replica-assignment", "1:3");
    // Another order leaves the leaders where they are, which is then not on the preferred replicas.
    await run("cluster", "reassign", "--topic", "wide", "--replicas", "2,3,1", "--execute");
    await run("cluster", "reassign", "--topic", "narrow", "--replicas", "3,1", "--execute");
    const before = ["2,3,1 led by 1", "2,3,1 led by 1", "3,1 led by 1"];
    const places = async () => [...(await placesOf("wide")), ...(await placesOf("narrow"))];
    await expect.poll(places).toEqual(before);

    await page.goto(`${first.url}#/reassignments?plan=drain&broker=3`);
    await user.act("Start");
    await user.sees("moved 1 of 3 partitions");
    await user.click("Plan the way back");
    await expect(user.rows("Planned moves")).toHaveText([/^narrow-0/]);
    await user.act("Start");
    await user.sees("moved 1 of 1 partition");
    await expect.poll(places).toEqual(before);
  });

  test("the way back says that it uncordons the broker", async ({ page, user }) => {
    await finish(first.client("topic", "delete", "wide", "--purge"));
    await page.goto(`${first.url}#/reassignments?plan=drain&broker=3`);
    await user.act("Start");
    await user.sees("Broker 3 is still cordoned");
    await user.click("Plan the way back");
    await user.click("Start");
    await expect(user.dialog).toContainText("Broker 3 will be uncordoned");
    await user.submit();
    await user.sees("moved 1 of 1 partition");
    await expect.poll(async () => (await first.api("GET", "brokers/3")).broker.cordoned).toBe(false);
  });

  test("a restore names the broker that is down, and keeps the topic", async ({ page, user }) => {
    await finish(first.client("topic", "create", "lone", "--replica-assignment", "3"));
    await first.produce("lone", [{ value: "v" }]);
    await first.api("DELETE", "topics/lone");
    await page.goto(`${first.url}#/topics?show=deleted`);
    await user.click("Restore");
    nodes[2].child.kill("SIGTERM");
    await nodes[2].child.ended;
    await user.submit();
    await expect(user.dialog.getByRole("alert")).toContainText(/broker 3/i);
    await user.click("Close");
    await expect(user.rows("deleted topics")).toHaveText([/^lone.*Not now.*broker 3/i]);
  });

  test("without a majority, Reassignments says that it needs a controller", async ({ page, user }) => {
    nodes[1].child.kill("SIGKILL");
    await expect.poll(async () => (await first.api("GET", "cluster/freshness")).stale).toBe(true);
    for (const query of ["", "?plan=balance"]) {
      await page.goto(`${first.url}#/reassignments${query}`);
      await expect(page.getByRole("alert")).toHaveText(/^This needs a controller, but nodes 2 and 3 do not/);
    }
    await expect(page.locator("main")).not.toContainText("A broker cannot be reached");
  });
});
