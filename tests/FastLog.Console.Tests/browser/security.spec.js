import { expect } from "@playwright/test";
import { finish, start, startBroker, stopAll } from "./brokers.js";
import { test } from "./user.js";

test.afterEach(stopAll);

test("people log in, and see and do what their ACLs allow", async ({ page, user }) => {
  await finish(start("tls", "dev", "keys"));
  // The open listener makes its clients super users, as one for brokers would. The console must not use it.
  const broker = await startBroker(
    "listeners=PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
    "schema.registry.listeners=http://127.0.0.1:0",
    "ssl.keystore.location=keys/broker.pem",
    "sasl.enabled.mechanisms=SCRAM-SHA-512",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:admin;User:ANONYMOUS",
  );
  await Promise.all([
    finish(broker.client("user", "add", "admin"), "admin-secret\n"),
    broker.produce("orders", [{ value: "an order" }]),
    broker.produce("salaries", [{ value: "a salary" }]),
  ]);
  const logIn = (User, Password) => user.fill({ User, Password }).then(() => user.click("Log in"));
  await page.goto(`${broker.url}#/security`);
  await logIn("admin", "wrong");
  await user.sees("the password is wrong");
  await user.inspect("login");
  await logIn("admin", "admin-secret");

  await user.act("Add user", { Name: "reader", Password: "reader-secret" });
  await user.act("Add user", { Name: "guest", Password: "guest-secret" });
  await user.act("Delete", { confirm: "guest" }, user.rows("users").filter({ hasText: "guest" }));
  await user.click("Add user");
  await user.submit({ Name: "reader", Password: "other-secret" });
  await user.sees("User reader exists already");
  await user.submit({ Name: "admin " });
  await user.sees("User admin exists already");
  await user.click("Close");
  const { token } = await (await page.request.get(`${broker.url}api/v1/session`)).json();
  const spaced = await page.request.post(`${broker.url}api/v1/users`, {
    headers: { "X-FastLog-Token": token },
    data: { user: "carol ", password: "other-secret" },
  });
  expect(await spaced.text()).toContain("begins or ends with a space");
  await expect(user.rows("users")).toHaveText([/admin/, /reader/]);
  await user.click("Quotas");
  await user.act("Set quota", { User: "*", Limit: 1 << 20 });
  await expect(user.rows("quotas")).toHaveText([/every user.*1 MiB\/s/]);
  await user.act("Remove");
  await user.sees("No quotas");
  await user.click("ACLs");
  for (const topic of ["orders", "salaries"])
    await user.act("Add ACL", { Principal: "User:reader", "Resource name": topic });
  await user.act("Delete", { confirm: "User:reader" }, user.rows("ACLs").filter({ hasText: "salaries" }));
  await expect(user.rows("ACLs")).toHaveText([/orders/]);
  await user.inspect("acls");
  await user.click("Topics");
  await expect(user.rows("topics")).toHaveCount(2);
  expect((await page.request.get(`${broker.url}api/v1/traffic`)).status()).toBe(200);
  await page.goto(`${broker.url}#/cluster?id=1&tab=clients`);
  await expect(user.rows("clients").filter({ hasText: "User:admin" })).toHaveText([/SCRAM-SHA-512, TLSv1.3.*B\/s/]);
  await user.inspect("logins-of-clients");

  for (const Subject of ["orders-value", "salaries-value"]) {
    await user.click("Schemas");
    await user.act("Register schema", { Subject, Schema: '"string"' });
  }
  await user.click("Schemas");

  await user.click("Log out admin");
  await logIn("reader", "reader-secret");
  await expect(user.rows("subjects")).toHaveText([/orders-value/]);
  await user.click("Security");
  await user.sees("Your ACLs do not allow this");
  await expect(page.getByRole("button", { name: "Add user" })).toHaveCount(0);
  expect(await (await page.request.get(`${broker.url}api/v1/rights`)).json()).toEqual({
    alter: false,
    alterConfigs: false,
  });
  await user.click("Cluster");
  await user.click("Broker 1");
  await user.sees("Leaders");
  await expect(page.getByRole("link", { name: "Plan a drain" })).toHaveCount(0);
  await expect(page.getByRole("button", { name: "Cordon" })).toHaveCount(0);
  await user.click("Topics");
  await expect(user.rows("topics")).toHaveText([/orders/]);
  await user.click("orders");
  await user.sees("an order");
  await user.click("Delete");
  await user.submit({ confirm: "orders" });
  await user.sees("Your ACLs do not allow this");
  for (const path of [
    "topics/salaries/records",
    "topics/salaries/records/export",
    "topics/salaries/consumers",
    "subject?name=salaries-value",
    "traffic",
    "brokers/1/traffic",
    "brokers/1/clients",
    "capacity",
    "zones",
    "client-metrics",
    "users",
    "configs/broker?name=1",
  ]) {
    expect((await page.request.get(`${broker.url}api/v1/${path}`)).status(), path).toBe(403);
  }
  expect(broker.child.output).toContain("POST /api/v1/users by admin");
  expect(broker.child.output).not.toContain("-secret");
});

test("a read-only console offers no changes", async ({ page, user }) => {
  const broker = await startBroker("http.console=read-only");
  await page.goto(`${broker.url}#/topics`);
  await user.sees(/Read-only.*No topics yet/);
  await expect(page.getByRole("button")).toHaveCount(0);
});
