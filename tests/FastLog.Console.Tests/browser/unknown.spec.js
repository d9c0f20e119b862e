// What is not known, or no longer so, is not shown as if it were.
import { expect } from "@playwright/test";
import { startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

let broker;

test.beforeAll(async () => {
  broker = await startBroker();
  for (const name of ["orders", "audit"]) await broker.produce(name, [{ value: "one" }, { value: "two" }]);
  await broker.api("POST", "group/reset?id=billing", [{ topic: "orders", partition: 0, newOffset: 1 }]);
});
test.afterAll(stopAll);

/** Gives the page the broker's answer to a request, with a change. */
const change = (page, path, edit) =>
  page.route(
    ({ pathname }) => pathname === `/api/v1/${path}`,
    async (route) => route.fulfill({ json: edit(await (await route.fetch()).json()) }),
  );

test.afterEach(({ page }) => page.unrouteAll({ behavior: "ignoreErrors" }));

test("the findings change together with the table of brokers", async ({ page, user }) => {
  let status = "Unreached";
  const advice = () => (status === "Down" ? "Start node 1." : "Check advertised.listeners there.");
  const finding = { name: "brokers", status: "Failed", reason: "no answer", causedBy: null, subject: null };
  await change(page, "cluster", (cluster) => ({ ...cluster, brokers: [{ ...cluster.brokers[0], status }] }));
  await page.route("**/api/v1/cluster/health*", (route) => route.fulfill({ json: [{ ...finding, advice: advice() }] }));
  // The findings' timer of ten seconds never comes.
  await page.addInitScript(() => {
    const { setTimeout } = window;
    window.setTimeout = (run, ms) => (ms >= 10_000 ? 0 : setTimeout(run, ms));
  });
  let looks = 0;
  page.on("request", (request) => (looks += +(new URL(request.url()).pathname === "/api/v1/cluster")));
  await page.goto(broker.url);
  await expect(user.rows("Brokers")).toContainText(["No answer here"]);
  await user.sees("advertised.listeners");
  // Both parts take a second look soon after their first. By the table's third, the findings rest.
  await expect.poll(() => looks).toBeGreaterThan(2);
  status = "Down";
  await expect(user.rows("Brokers")).toContainText(["Down"]);
  await expect(page.getByRole("article")).toHaveText([/Start node 1/]);
});

test("a sum that leaves something out says so", async ({ page, user }) => {
  await change(page, "topics/orders/consumers", (list) => ({
    ...list,
    items: [{ ...list.items[0], isPartial: true }],
  }));
  await page.goto(`${broker.url}#/topics?id=orders&tab=consumers`);
  await expect(user.rows("consumers")).toHaveText([/billing.*≥ 1$/]);

  const queue = { inFlight: 2, accepted: 0, redelivered: 0, archived: 0, deadLettersWaiting: 0, isPartial: true };
  await change(page, "group", (group) => ({ ...group, queue }));
  await page.goto(`${broker.url}#/groups?id=billing`);
  await user.sees(/In flight ≥ 2.*Waiting to be copied ≥ 0/);

  await page.goto(`${broker.url}#/groups?id=billing&tab=reset+offsets&to=earliest&topic=audit`);
  await user.sees("0 skipped, not counting 1 partition without a committed offset");

  expect((await broker.api("GET", "backlogs")).unknown).toEqual([]);
  await change(page, "backlogs", (backlogs) => ({ ...backlogs, unknown: ["The mirrors could not be read."] }));
  await user.click("Groups");
  await user.sees(/Some backlogs are not known.*The mirrors could not be read/);

  const move = { topic: "orders", partition: 0, replicas: [1], newReplicas: [2], leader: 1, newLeader: 2, error: null };
  await change(page, "reassignments/plan", (plan) => ({ ...plan, partitions: [{ ...move, copyBytes: -1 }] }));
  await page.goto(`${broker.url}#/reassignments?plan=balance`);
  await user.sees("1 partition, an unknown amount to copy");
});
