import { expect } from "@playwright/test";
import { finish, orders, startCluster, stopAll } from "./brokers.js";
import { test } from "./user.js";

let nodes, first;

const partitionsOf = async (topic) => (await first.api("GET", `topics/${topic}`)).partitions.items;
const eventually = (check) => expect(check).toPass({ timeout: 60_000, intervals: [100] });

test.describe.configure({ mode: "serial" });
test.beforeAll(async () => {
  [first] = nodes = await startCluster("auto.leader.rebalance.enable=false", "broker.session.timeout.ms=30000");
  await eventually(async () =>
    expect((await first.api("GET", "cluster")).brokers.filter((broker) => !broker.fenced)).toHaveLength(3),
  );
  await finish(first.client("topic", "create", "orders", "--replica-assignment", "1:2:3,2:3:1,3:1:2"));
  await finish(first.client("topic", "create", "archive", "--replica-assignment", "1,1,1"));
  await first.produce("orders", orders(300));
  await first.produce("archive", Array(120).fill({ partition: 0, value: "x".repeat(100_000) }));
});
test.afterAll(stopAll);

test("the overview shows nodes, disks, charts and configuration", async ({ page, user }) => {
  await page.goto(first.url);
  await user.sees("Brokers running 3 of 3");
  await user.click("All checks");
  await user.sees("3 of 3 brokers are running");
  await user.click("Only problems");
  await expect(user.rows("Controllers").filter({ hasText: "Leader" })).toHaveCount(1);
  await expect(user.rows("Controllers").first()).toContainText(/\d+\.\d+\.\d+/);
  await expect(user.rows("Disks")).toHaveCount(3);
  await expect(page.locator("canvas")).toHaveCount(4);
  // The brokers take their first sample now, so that the capacity page has figures at once.
  await first.api("GET", "capacity");
  await user.inspect("cluster");
  for (const figure of ["receivedBytesPerSecond", "produceMsP99", "commitMsP99"]) {
    await eventually(async () => expect((await first.api("GET", "traffic")).some((at) => at[figure] > 0)).toBe(true));
  }
  await user.click("Broker 2");
  await expect(page.getByRole("img", { name: "Chart: Disk sync latency" })).toBeVisible();
  await expect(user.rows("Disks")).toHaveText([/data-2/]);
  await user.inspect("broker");
  await user.click("Clients");
  await expect(user.rows("clients").filter({ hasText: "fastlog-console" })).toHaveText([/ANONYMOUS127.0.0.1/]);
  await user.inspect("broker-clients");
  await user.click("Configuration");
  await expect(user.rows("configs").filter({ hasText: "auto.leader.rebalance.enable" })).toHaveText([
    /false.*Default: true.*Properties file/,
  ]);
  await user.inspect("configs");
  await user.click("Capacity");
  await expect(user.rows("Resources").filter({ hasText: "replication" })).toHaveText([/%.*copies from broker [23]/]);
  await expect(user.rows("Resources").filter({ hasText: /^disk/ })).toHaveCount(1);
  await user.click("Broker 3");
  await expect(page.getByRole("heading", { name: "Broker 3" })).toBeVisible();
  await user.inspect("capacity");
});

test("a host without the checks still names full brokers and groups in trouble", async ({ page, user }) => {
  const answer = (path, json, status = 200) => page.route(`**/api/v1/${path}*`, (one) => one.fulfill({ status, json }));
  const full = { brokerId: 2, summary: "No core is idle.", nearest: "cores", resources: [{ load: 1 }], advice: [] };
  await answer("cluster/health", { message: "Only 'fastlog server' has these checks." }, 501);
  await answer("capacity", { brokers: [full] });
  await answer("groups/troubled", { total: 1, findings: [{ group: "billing", reason: "Stuck.", advice: "Look." }] });
  await page.goto(first.url);
  await user.sees("has these checks");
  await expect(page.getByRole("article")).toHaveText([/Broker 2 is saturated/, /billing: Stuck/]);
});

test("a leader is changed, and changed back", async ({ page, user }) => {
  await page.goto(`${first.url}#/topics?id=orders&tab=partitions`);
  await user.act("Change leader", { "New leader": "3" }, user.rows("Partitions").first());
  await user.sees("1 → 3");
  await user.act("Start");
  await eventually(async () => expect((await partitionsOf("orders"))[0].leader).toBe(3));
  await user.click("Plan the way back");
  await user.act("Start");
  await user.sees("moved 1 of 1 partition");
  await eventually(async () =>
    expect((await partitionsOf("orders"))[0]).toMatchObject({ leader: 1, replicas: [1, 2, 3] }),
  );
});

test("a throttled move shows progress and is cancelled; a balance evens out", async ({ page, user }) => {
  await page.goto(`${first.url}#/topics?id=archive&tab=partitions`);
  await user.act("Reassign", { Replicas: "2" }, user.rows("Partitions").first());
  await user.act("Start", { "Throttle in MiB/s": 0.01 });
  await expect(user.rows("Moving partitions")).toHaveText([/archive-0.*MiB/]);
  await expect(page.getByRole("progressbar")).toBeVisible();
  await user.inspect("moving");
  await user.act("Cancel moves");
  await user.sees("moved 0 of 1 partition");
  await eventually(async () => {
    expect((await partitionsOf("archive"))[0].replicas).toEqual([1]);
    expect((await first.api("GET", "configs/broker?name=1&changed=true&search=throttled")).items).toEqual([]);
  });

  await user.click("Plan a balance");
  await user.sees("6 → 4");
  await user.inspect("balance");
  await user.act("Start");
  await eventually(async () =>
    expect((await partitionsOf("archive")).flatMap(({ replicas }) => replicas).sort()).toEqual([1, 2, 3]),
  );
});

test("a whole topic moves, with a rate and the time that is left", async ({ page, user }) => {
  await finish(first.client("topic", "create", "videos", "--replica-assignment", "1,1"));
  // Three minutes of copying, so that a slow machine too inspects and cancels the move before it ends.
  await first.produce(
    "videos",
    Array.from({ length: 900 }, (_, at) => ({ partition: at % 2, value: "x".repeat(100_000) })),
  );
  await page.goto(`${first.url}#/topics?id=videos&tab=partitions`);
  await user.click("Reassign topic");
  await user.dialog.getByLabel("Broker 3").uncheck();
  await user.inspect("reassign-topic");
  await user.submit({ "Replicas of each partition": 3 });
  await user.sees("cannot have 3 replicas on 2 broker");
  await page.goBack();
  await user.click("Reassign topic");
  await user.dialog.getByLabel("Broker 3").uncheck();
  await user.submit({ "Replicas of each partition": 2 });
  await expect(user.rows("Planned moves")).toHaveCount(2);
  await user.act("Start", { "Throttle in MiB/s": 0.5 });
  await user.sees(/iB\/s, about .* to go/);
  await user.inspect("moving-topic");
  await user.act("Cancel moves");
  await user.sees("moved 0 of 2 partitions");
  await first.api("DELETE", "topics/videos");
});

test("a broker is cordoned, automatic balancing is turned on and off, and events tell of it", async ({
  page,
  user,
}) => {
  await page.goto(`${first.url}#/cluster?id=3`);
  await user.act("Cordon");
  await user.click("Cluster");
  await expect(user.rows("Brokers").last()).toContainText("Cordoned");
  await user.click("Broker 3");
  await user.act("Uncordon");

  await user.click("Reassignments");
  await user.act("Turn on");
  await user.sees("Waiting for the cluster to settle");
  await user.inspect("balancing");
  await user.act("Turn off");
  await expect(page.getByRole("button", { name: "Turn on" })).toBeVisible();

  await user.click("Events");
  await expect(user.rows("events").filter({ hasText: "cordoned" })).toHaveText([/3 uncordoned/, /3 cordoned/]);
  await user.inspect("events");
});

test("a lost broker leads from the overview to its partitions", async ({ page, user }) => {
  nodes[2].child.kill("SIGTERM");
  await nodes[2].child.ended;
  await page.goto(first.url);
  await user.sees(/Brokers running 2 of 3.*Offline partitions 1/);
  await expect(user.rows("Controllers").last()).toContainText("Down");
  await expect(user.rows("Brokers").last()).toContainText("Down");
  await user.sees("Unhealthy");
  // How full the machine's disk and cores are is no matter for this test.
  await expect(page.getByRole("article").filter({ hasNotText: /MiB free|is saturated/ })).toHaveText([
    /Node 3 is down.*have no leader.*Only 2 of 3 controllers.*out of sync.*What to do: Start node 3/,
  ]);
  await user.inspect("trouble");
  await user.click("Broker 3");
  await user.sees(/Broker 3 is down.*1 partition cannot be read.*Controller Down/);
  await user.inspect("dead-broker");
  await user.click("Partitions");
  await expect(user.rows("partitions").first()).toHaveText(/archive-\dOffline/);
  await user.inspect("broker-partitions");
  await user.click("Configuration");
  await user.sees("Only a broker that runs");
  await user.click("Cluster");
  await user.click(/Under-replicated/);
  await user.click("orders");
  await expect(user.rows("Partitions")).toHaveText(Array(3).fill(/3 \(out of sync\)/));
  await user.inspect("partitions");
  await user.click("Capacity");
  await expect(user.rows("Brokers").last()).toHaveText("Broker 3 Down––––");
  await user.click("Groups");
  await expect(user.rows("Backlogs").first()).toContainText("Node 3 is down");
});

test("a lost majority comes first, as on the command line, and nothing stale looks well", async ({ page, user }) => {
  await finish(first.client("topic", "create", "spared", "--replica-assignment", "1"));
  await eventually(async () => expect((await partitionsOf("spared"))[0].leader).toBe(1));
  nodes.slice(1).forEach(({ child }) => child.kill("SIGKILL"));
  await Promise.all(nodes.slice(1).map(({ child }) => child.ended));
  await page.goto(first.url);
  const cause = "odes 2 and 3 do not answer, so the controllers have no majority";
  const finding = page.getByRole("article").first();
  await expect(finding).toContainText(`Failed: quorumN${cause}`);
  await expect(finding).toContainText(/still serve.*metadata is out of date.*What to do: Start nodes 2 and 3\./);
  await expect(finding).not.toContainText("Describe");
  await user.sees(/Brokers running 1 of 3.*Under-replicated At least.*Offline partitions At least/);
  await expect(user.rows("Brokers")).toHaveText([/Running/, /No answer|Down/, /No answer|Down/]);
  await expect(user.rows("Controllers")).toHaveText([/No leader/, /Down/, /Down/]);
  await user.sees("counts in this console may be out of date");
  await user.inspect("lost-majority");

  // The same findings in the same order, but for the age of the metadata and the figures of this machine.
  const namesOf = (checks) => checks.map(({ name, causedBy }) => `${name} ${causedBy ?? ""}`);
  await eventually(async () => {
    const command = first.client("cluster", "health", "--json");
    expect(await command.ended).toBe(1);
    const { checks } = JSON.parse(command.output);
    const shown = await first.api("GET", "cluster/health");
    expect(namesOf(shown)).toEqual(namesOf(checks));
    expect(shown[0].reason).toBe(checks[0].reason);
  });

  // The metadata has a leader for each partition of "orders", but not all of them live.
  await user.click(/Offline partitions/);
  await expect(user.rows("topics").filter({ hasText: "orders" })).toHaveText([/At least \d offline/]);
  await user.click("orders");
  await expect(user.rows("Partitions").nth(1)).toContainText(/Broker 2 \(no answer\).*Unknown/);
  await user.sees(/At least \d offline/);
  await user.click("Topics");
  await user.sees(new RegExp(`may be out of date.*${cause}`));
  await expect(user.rows("topics").filter({ hasText: "spared" })).toHaveText([/Unknown/]);
  await expect(user.rows("topics").filter({ hasText: "In sync" })).toHaveCount(0);
  await user.click("Cluster");
  await expect(user.rows("Brokers").first()).toContainText("Running");
  first.child.kill("SIGKILL");
  await expect(user.rows("Brokers")).toHaveText(Array(3).fill(/Unknown/));
  await user.sees("This is the last that was known.");
});
