import { expect } from "@playwright/test";
import { startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterAll(stopAll);

const team = `topics:
  - name: payments.orders
    partitions: 2
acls:
  - { principal: payments, resource: topic, name: payments., pattern: prefixed, operations: [Write] }
`;

test("a file is compared, applied and exported again", async ({ page, user }) => {
  const broker = await startBroker(
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:ANONYMOUS",
  );
  const compare = (File) => user.fill({ File }).then(() => user.click("Show difference"));

  await page.goto(broker.url);
  await user.click("Files");
  await compare(team.replace("partitions", "partition"));
  await user.sees("line 3: unknown field 'partition'");
  await compare(team);
  await expect(user.rows("changes")).toHaveText([/^addtopic/, /partitions–2$/, /Allow Write on Topic prefix payments/]);
  expect((await broker.api("GET", "topics")).total).toBe(0);
  await user.inspect("apply");
  await user.act("Make 3 changes");
  await user.sees("Made 3 changes");
  await user.click("Show difference");
  await user.sees("Nothing to change.");

  await user.click("Export");
  await user.fill({ "Topics that begin with": "payments.", "ACLs and quotas of user": "payments" });
  await user.click("Write file");
  await expect(page.getByLabel("Exported file")).toHaveText(/name: payments.orders\s+partitions: 2.*User:payments/s);
  await user.inspect("export");
  const [download] = await Promise.all([page.waitForEvent("download"), user.click("Download")]);
  expect(download.suggestedFilename()).toBe("cluster.yaml");
});
