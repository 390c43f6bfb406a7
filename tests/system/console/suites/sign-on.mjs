import assert from "node:assert/strict";
import { createHash, generateKeyPairSync, randomUUID, sign } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { startCluster } from "../harness/cluster.mjs";
import { RULES } from "../harness/data.mjs";
import { apply, dialog, fill, link, listed, press, preview, shows } from "../harness/page.mjs";
import { freePorts } from "../harness/stage.mjs";
import { becomes } from "../harness/wait.mjs";

const SECRET = "a-long-client-secret";
const ROLES = { vera: ["staff"], otto: ["staff", "sre"] };

const encoded = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");

/** An identity provider whose login page has a link for each person. */
function provider(issuer) {
  const { publicKey, privateKey } = generateKeyPairSync("ed25519");
  const logins = new Map();
  const loginLink = (query, user) => {
    const code = randomUUID();
    logins.set(code, { ...Object.fromEntries(query), user });
    return `<a href="${query.get("redirect_uri")}?code=${code}&state=${query.get("state")}">${user}</a>`;
  };
  const tokens = (form, authorization) => {
    const { user, nonce, code_challenge, redirect_uri } = logins.get(form.get("code"));
    assert.equal(createHash("sha256").update(form.get("code_verifier")).digest("base64url"), code_challenge);
    assert.deepEqual([form.get("redirect_uri"), authorization], [redirect_uri, `Basic ${btoa(`console:${SECRET}`)}`]);
    const iat = Math.floor(Date.now() / 1000);
    const claims = { iss: issuer, aud: "console", sub: user, iat, exp: iat + 60, nonce, realm: { roles: ROLES[user] } };
    const signed = `${encoded({ alg: "EdDSA" })}.${encoded(claims)}`;
    return { id_token: `${signed}.${sign(null, Buffer.from(signed), privateKey).toString("base64url")}` };
  };
  return async (asked, answer) => {
    const { pathname, searchParams } = new URL(asked.url, issuer);
    if (pathname.endsWith("/login")) {
      const links = Object.keys(ROLES).map((user) => loginLink(searchParams, user));
      const page = `<link rel="icon" href="data:,"><main>Prompt: ${searchParams.get("prompt")} ${links.join(" ")}</main>`;
      return answer.writeHead(200, { "Content-Type": "text/html" }).end(page);
    }
    let body = {
      issuer,
      authorization_endpoint: `${issuer}/login`,
      token_endpoint: `${issuer}/token`,
      jwks_uri: `${issuer}/keys`,
    };
    if (pathname.endsWith("/keys")) body = { keys: [publicKey.export({ format: "jwk" })] };
    if (pathname.endsWith("/token")) body = tokens(new URLSearchParams(await text(asked)), asked.headers.authorization);
    answer.end(JSON.stringify(body));
  };
}

/** Below /kafka/, a load balancer sends each request to the next broker. The provider has the rest. */
export async function setUp(stage) {
  const port = await freePorts(1);
  const [issuer, url] = [`http://127.0.0.1:${port}/provider`, `http://127.0.0.1:${port}/kafka/`];
  const oidc = { issuer, "console.url": url, "client.id": "console", "client.secret": SECRET };
  const roles = { "roles.claim": "realm.roles", "roles.view": "staff", "roles.operate": "sre" };
  const settings = Object.entries({ ...oidc, ...roles }).map(([name, value]) => [`admin.oidc.${name}`, value]);
  const users = { "admin.users.view": "prom:look" };
  const cluster = await startCluster(stage, { ...RULES, ...Object.fromEntries(settings), ...users }, 3);
  const answerAsProvider = provider(issuer);
  let turn = 0;
  const server = createServer((asked, answer) => {
    if (!asked.url.startsWith("/kafka/")) return void answerAsProvider(asked, answer);
    const target = cluster.url("", 1 + (turn++ % 3)) + asked.url.slice("/kafka/".length);
    const passed = request(target, { method: asked.method, headers: asked.headers }, (given) =>
      given.pipe(answer.writeHead(given.statusCode, given.headers)),
    );
    asked.pipe(passed.on("error", () => answer.destroy()));
  });
  stage.atEnd(() => server.close());
  await once(server.listen(port, "127.0.0.1"), "listening");
  await cluster.createTopic("orders");
  await cluster.produce("orders", ["an order"]);
  await cluster.tool("acl", "add", "vera", "--operation", "read", "--topic", "orders");
  await cluster.tool("acl", "add", "otto", "--operation", "read", "--topic", "*");
  return { cluster, url };
}

async function signOn(page, user, prompt) {
  await link(dialog(page, "Log in"), "Log in with single sign-on").click();
  await shows(page.getByRole("main"), `Prompt: ${prompt}`);
  await link(page, user).click();
  await shows(page.getByRole("banner"), `${user} (role:`);
}

export const tests = {
  async "people log in and out behind a load balancer"({ stage, cluster, url, open, allowStatus }) {
    allowStatus(401, /\/v1\//);
    const page = await open(`${url}#/topics/orders`);
    await signOn(page, "vera", null);
    await becomes(() => listed(page, "Value"), ["an order"]);
    assert.equal(await page.getByRole("button", { name: /^(Produce|Delete)$/ }).count(), 0);
    assert.equal(await page.evaluate(() => document.cookie), "");

    await press(page, "Log out");
    await signOn(page, "otto", "login");
    await link(page.getByRole("banner"), "Topics").click();
    await press(page, "Create topic");
    await fill(dialog(page), { Name: "wanted" });
    await preview(page);
    await apply(page, "Create topic");
    const logs = cluster.ids.map((id) => readFileSync(join(stage.folder, String(cluster.port), `${id}.out`))).join("");
    assert.match(logs, /otto from \S+ has logged in by single sign-on, with the role operate/);
    assert.match(logs, /otto from \S+ asks for "POST \/v1\/topics"/);

    const Cookie = (await page.context().cookies()).map(({ name, value }) => `${name}=${value}`).join("; ");
    const status = async (path, headers, method) => (await fetch(url + path, { headers, method })).status;
    assert.equal(await status("v1/topics/wanted", { Cookie }, "DELETE"), 403);
    assert.equal(await status("metrics", {}), 401);
    assert.equal(await status("metrics", { Authorization: `Basic ${btoa("prom:look")}` }), 200);
  },
};
