import { expect } from "@playwright/test";
import { freeAddress, startBroker, stopAll } from "./brokers.js";
import { altered, newKey, startProvider } from "./provider.js";
import { test } from "./user.js";

let broker, provider, url;

const startWithSignOn = (...properties) =>
  startBroker(
    "listeners=PLAINTEXT://127.0.0.1:0,SASL_PLAINTEXT://127.0.0.1:0",
    "sasl.enabled.mechanisms=OAUTHBEARER",
    `sasl.oauthbearer.jwks.endpoint.url=${provider.issuer}/jwks`,
    `sasl.oauthbearer.expected.issuer=${provider.issuer}`,
    "sasl.oauthbearer.expected.audience=fastlog",
    "sasl.oauthbearer.sub.claim.name=login",
    "authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer",
    "super.users=User:admin;User:ANONYMOUS",
    `http.console.oidc.issuer.url=${provider.issuer}`,
    `http.console.oidc.base.url=${url}`,
    "http.console.oidc.client.id=console",
    "http.console.oidc.client.secret=console-secret",
    "http.console.oidc.scopes=kafka",
    ...properties,
  );

test.beforeAll(async () => {
  const address = await freeAddress();
  // Under this name the console is another site than the provider, so the browser's rules for cookies apply.
  url = `http://${address.replace("127.0.0.1", "localhost")}/`;
  provider = await startProvider(url);
  broker = await startWithSignOn(`http.listeners=http://${address}`, "schema.registry.listeners=http://127.0.0.1:0");
});
test.beforeEach(() => Object.assign(provider, { faults: {}, issued: [] }));
test.afterAll(() => stopAll().finally(provider.stop));

async function logIn(user, Name, view = "topics") {
  await user.page.goto(`${url}#/${view}`);
  await user.click("Log in with single sign-on");
  await user.fill({ Name });
  await user.click("Continue");
}

/** Calls the API as the page does, and returns the status. */
const ask = (page, path, body) =>
  page.evaluate(
    async ([path, body]) => {
      const { token } = await (await fetch("api/v1/session")).json();
      const headers = { "Content-Type": "application/json", "X-FastLog-Token": token };
      return (await fetch(`api/v1/${path}`, body && { method: "POST", headers, body: JSON.stringify(body) })).status;
    },
    [path, body],
  );

const logs = (pattern, from = 0) => expect.poll(() => broker.child.output.slice(from)).toMatch(pattern);

test("people have the rights of their principal, are named in the log, and log out", async ({
  page,
  context,
  user,
}) => {
  await logIn(user, "admin", "security?tab=acls");
  await user.act("Add ACL", { Principal: "User:ada", "Resource name": "orders" });
  for (const name of ["orders", "salaries"]) {
    const valueSubject = `${name}-value`;
    await ask(page, "topics", { name });
    await ask(page, `subject?name=${valueSubject}`, { type: "AVRO", text: '"string"' });
    expect(await ask(page, `topics/${name}/records`, { value: '"first"', valueSubject })).toBe(200);
  }
  const cookies = await context.cookies(`${url}api/v1/session`);
  expect(cookies).toMatchObject([{ httpOnly: true, sameSite: "Strict", path: "/api/v1" }]);
  await user.click("Log out admin");
  await user.click("Leave");
  await user.sees("Log in with single sign-on");
  await expect(page.getByLabel("Password")).toHaveCount(0);
  await user.inspect("sign-on");
  await context.addCookies(cookies);
  expect(await ask(page, "topics")).toBe(401);

  await logIn(user, "ada");
  await expect(user.rows("topics")).toHaveText([/orders/]);
  await user.click("orders");
  await user.sees('Avro"first"');
  for (const path of [
    "topics/salaries/records",
    "subject?name=salaries-value",
    "cluster/health",
    "cluster/history",
    "users",
  ])
    expect(await ask(page, path), path).toBe(403);
  expect(await ask(page, "topics/orders/records", { value: "second" })).toBe(403);
  expect(await ask(page, "topics/orders/records/0/0/resend", {})).toBe(403);
  await logs(/single sign-on by admin from 127.0.0.1[^]*POST \/api\/v1\/topics by admin/);
  await logs(/session of admin ends: the user has logged out[^]*User:ada is denied: \w+ on Topic 'salaries'/);
  const { access_token, refresh_token } = provider.issued.at(-1);
  for (const secret of ["console-secret", access_token, refresh_token])
    expect(broker.child.output).not.toContain(secret);

  const registry = /Schema registry on (\S+)/.exec(broker.child.output)[1];
  const subjects = (token) => fetch(`${registry}subjects`, { headers: { Authorization: `Bearer ${token}` } });
  expect(await (await subjects(access_token)).json()).toEqual(["orders-value"]);
  for (const fault of [{ aud: "other" }, { key: null }, { exp: 1 }])
    expect((await subjects(altered(access_token, fault))).status).toBe(401);
});

test("a wrong answer begins no session, and the log says why", async ({ page, context, user }) => {
  const iss = `${provider.issuer}/other`;
  for (const [faults, reason, name = "admin"] of [
    [{ id_token: { iss } }, /Issuer validation failed/],
    [{ id_token: { aud: "other" } }, /Audience validation failed/],
    [{ id_token: { exp: 1000 } }, /Lifetime validation failed/],
    [{ id_token: { nonce: "other" } }, /nonce/i],
    [{ id_token: { key: newKey() } }, /Signature validation failed/],
    [{ id_token: { key: null } }, /no signed ID token/],
    [{ access_token: { iss }, id_token: { at_hash: undefined } }, /from another issuer/],
    [{ access_token: { aud: "other" }, id_token: { at_hash: undefined } }, /for another audience/],
    [{ tokens: { access_token: "opaque" }, id_token: { at_hash: undefined } }, /not a JWT/],
    [{ callback: { iss } }, /the answer names the issuer/],
    [{ callback: { state: "other" } }, /State/],
    [{ callback: { code: "other" } }, /invalid_grant/],
    [{}, /denied/, ""],
  ]) {
    const from = broker.child.output.length;
    provider.faults = faults;
    await context.clearCookies();
    await logIn(user, name);
    await user.sees("The broker's log says why");
    await logs(reason, from);
    expect(await ask(page, "topics"), `${reason}`).toBe(401);
  }
});

test("an answer is good only in the browser that asked for it", async ({ page, context, user }) => {
  provider.faults = { keepsAnswer: true };
  await logIn(user, "admin");
  await user.sees("Log in with single sign-on");
  await context.clearCookies();
  await page.goto(provider.callback);
  await user.sees("could not be verified");
  await logs(/Correlation failed/);
  expect(provider.issued).toEqual([]);
});

test("no request chooses where the browser is sent", async ({ page, user }) => {
  const other = `${provider.issuer}/other`;
  const start = `${broker.url}api/v1/session/oidc?redirect_uri=${other}&returnUrl=${other}`;
  const login = new URL((await fetch(start, { redirect: "manual" })).headers.get("Location"));
  expect(Object.fromEntries(login.searchParams)).toMatchObject({
    redirect_uri: `${url}api/v1/session/oidc/callback`,
    response_type: "code",
    code_challenge_method: "S256",
  });
  login.searchParams.set("redirect_uri", other);
  await page.goto(login.href);
  await user.sees("invalid_redirect_uri");
  expect((await fetch(start, { method: "DELETE", headers: { Origin: provider.issuer } })).status).toBe(403);
});

test("a provider that calls itself by another issuer is not used", async () => {
  const other = await startWithSignOn(`http.console.oidc.issuer.url=${provider.issuer}/`);
  const answer = await fetch(`${other.url}api/v1/session/oidc`, { redirect: "manual" });
  expect(answer.headers.get("Location")).toBe(`${url}#/cluster?signOnFailed=provider`);
  await expect.poll(() => other.child.output).toContain("the discovery document names the issuer");
});

test("a session is renewed until the provider locks its user out", async ({ page, user }) => {
  provider.faults = { tokenSeconds: 6 };
  await logIn(user, "admin");
  await user.sees("Log out admin");
  await expect.poll(async () => (await ask(page, "topics")) === 200 && provider.issued.length > 2).toBe(true);
  provider.faults = { isLocked: true };
  await user.sees("Log in with single sign-on");
  await logs(/session of admin ends: the provider has not renewed its token.*invalid_grant/);
});
