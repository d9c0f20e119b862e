import { expect } from "@playwright/test";
import { finish, startCluster, stopAll } from "./brokers.js";
import { test } from "./user.js";

let nodes, first;

const isCordoned = async () => (await first.api("GET", "brokers/3")).broker.cordoned;

test.describe.configure({ mode: "serial" });
test.beforeAll(async () => {
  [first] = nodes = await startCluster("auto.leader.rebalance.enable=false", "broker.session.timeout.ms=30000");
  await expect(async () =>
    expect((await first.api("GET", "cluster")).brokers.filter((broker) => !broker.fenced)).toHaveLength(3),
  ).toPass({ timeout: 60_000, intervals: [100] });
});
test.afterAll(stopAll);

test("a cancelled drain says who cancelled it, and that its broker is still cordoned", async ({ page, user }) => {
  await finish(first.client("topic", "create", "archive", "--replica-assignment", "3"));
  await first.produce("archive", Array(120).fill({ value: "x".repeat(100_000) }));
  await page.goto(`${first.url}#/reassignments?plan=drain&broker=3`);
  await user.act("Start", { "Throttle in MiB/s": 0.01 });
  await user.act("Cancel moves");
  await user.sees("archive-0: you cancelled it");
  await user.sees("Broker 3 is still cordoned");
  await user.inspect("cancelled-drain");
  await user.act("Uncordon");
  await expect.poll(isCordoned).toBe(false);
  // The way back does not undo what somebody else has done since.
  await finish(first.client("cluster", "reassign", "--topic", "archive", "--replicas", "1,2", "--execute"));
  expect((await first.api("GET", "reassignments/plan?plan=undo")).partitions).toEqual([]);
  await first.api("DELETE", "topics/archive");
});

test("a drain that fails after it has cordoned says so, and has a way back", async ({ page, user }) => {
  await finish(first.client("topic", "create", "stuck", "--replica-assignment", "3"));
  await page.goto(`${first.url}#/reassignments?plan=drain&broker=3`);
  // The brokers refuse a throttle for this replica, which is the step after the cordon. The request loses its
  // preview, which would not hold for another replica.
  await page.route("**/api/v1/reassignments*", (route) =>
    route.continue({
      url: route.request().url().split("?")[0],
      postData: route
        .request()
        .postData()
        ?.replace(/(?<="newReplicas":\[)\d+/, "-1"),
    }),
  );
  await user.click("Start");
  await user.submit({ "Throttle in MiB/s": 1 });
  await expect(user.dialog.getByRole("alert")).toContainText("throttled.replicas");
  await user.click("Close");
  await user.sees("Broker 3 is still cordoned");

  await user.click("Reassignments");
  await user.sees(/was interrupted: .*throttled\.replicas.*Broker 3 is still cordoned/);
  await user.click("Plan the way back");
  await user.sees(/Broker 3 is still cordoned.*Nothing needs to move/);
  await user.act("Uncordon");
  await expect.poll(isCordoned).toBe(false);
  await first.api("DELETE", "topics/stuck");
});

test("a drain names a partition that came after its preview", async ({ page, user }) => {
  await finish(first.client("topic", "create", "early", "--replica-assignment", "3"));
  await page.goto(`${first.url}#/reassignments?plan=drain&broker=3`);
  await expect(user.rows("Planned moves")).toHaveText([/early-0/]);
  await finish(first.client("topic", "create", "late", "--replica-assignment", "3"));
  await user.act("Start");
  await user.sees("moved 1 of 2 partitions. late-0: came to broker 3 after the plan was made");
  await user.act("Uncordon");
  await expect.poll(isCordoned).toBe(false);
  await finish(first.client("cluster", "reassign", "--topic", "late", "--replicas", "1", "--execute"));
  await user.click("Plan the way back");
  await expect(user.rows("Planned moves")).toHaveText([/early-0/]);
  for (const topic of ["early", "late"]) await first.api("DELETE", `topics/${topic}`);
});

test("a drain that leaves a replica says so, before and after", async ({ page, user }) => {
  await finish(first.client("topic", "create", "narrow", "--replica-assignment", Array(12).fill(3).join()));
  await finish(first.client("topic", "create", "wide", "--replica-assignment", "1:2:3"));
  await page.goto(`${first.url}#/reassignments?plan=drain&broker=3`);
  await user.sees("1 of 13 partitions cannot move, so broker 3 will not be empty");
  await expect(user.rows("Planned moves").first()).toHaveText(/wide-0.*needs 3 brokers/);
  await user.act("Start");
  await expect(page.locator(".notice.warn")).toContainText(["moved 12 of 13 partitions. wide-0: needs 3 brokers"]);
  expect(await isCordoned()).toBe(false);
});

test("with two nodes down, the groups of the third are listed", async ({ page, user }) => {
  const ids = [..."abcdef"];
  for (const id of ids)
    await first.api("POST", `group/reset?id=${id}`, [{ topic: "wide", partition: 0, newOffset: 0 }]);
  const states = await Promise.all(ids.map((id) => first.api("GET", `group?id=${id}`)));
  const own = ids.filter((_, at) => states[at].coordinator === 1);
  expect(own).not.toEqual([]);
  nodes.slice(1).forEach(({ child }) => child.kill("SIGKILL"));
  await Promise.all(nodes.slice(1).map(({ child }) => child.ended));
  await page.goto(`${first.url}#/groups?sort=name`);
  await user.sees("Broker 3 does not answer, so its groups are missing");
  await expect(user.rows("groups").getByRole("link")).toHaveText(own);
});
