// Runs the files in ../suites. Each exports `setUp`, which starts its brokers, and `tests`, which run in turn. A test gets
// what `setUp` has returned, and the functions of a Visit.
import { existsSync, readdirSync, rmSync } from "node:fs";
import { createRequire } from "node:module";
import { delimiter, join } from "node:path";
import { ROOT, Stage } from "./stage.mjs";
import { Visit } from "./visit.mjs";

// Tests mostly wait for a page's next request, so even two cores can run several suites.
const SUITES_AT_ONCE = 3;
const SUITES = join(ROOT, "tests/system/console/suites");
const FAILURES = join(ROOT, "build/console-tests/failures");

const { chromium } = createRequire(join(ROOT, "build/console-tests/"))("playwright-core");
const stages = [];
const passed = [];
const failed = [];

function launch() {
  const executablePath = process.env.PATH.split(delimiter)
    .map((folder) => join(folder, "chromium"))
    .find(existsSync);
  if (!executablePath) throw new Error("Chromium is missing: run .ci/install console");
  return chromium.launch({ executablePath, args: ["--disable-gpu", "--disable-quic", "--no-proxy-server"] });
}

function fail(name, ...details) {
  failed.push(name);
  console.log(`FAIL ${name}\n${details.join("\n").replace(/^/gm, "    ")}`);
}

async function runTest(browser, name, test, given) {
  const began = Date.now();
  const visit = new Visit(browser);
  const { open, allowStatus, allowLostConnections } = visit;
  const faults = [];
  await test({ ...given, open, allowStatus, allowLostConnections }).catch((error) => faults.push(error.stack));
  faults.push(...visit.faults());
  if (faults.length > 0) {
    fail(name, ...faults, await visit.describe(join(FAILURES, `${name.replace(/\W+/g, "-")}.png`)).catch(String));
  } else {
    passed.push(name);
    console.log(`PASS ${name} (${Math.round((Date.now() - began) / 1000)} s)`);
  }
  await visit.end();
}

async function runSuite(browser, file, words) {
  const { setUp, tests } = await import(join(SUITES, file));
  const chosen = Object.entries(tests)
    .map(([name, test]) => [`${file.replace(".mjs", "")}: ${name}`, test])
    .filter(([name]) => words.length === 0 || words.some((word) => name.includes(word)));
  if (chosen.length === 0) return;
  const stage = new Stage();
  stages.push(stage);
  try {
    const given = { stage, ...(await setUp(stage)) };
    for (const [name, test] of chosen) await runTest(browser, name, test, given);
  } catch (error) {
    fail(file, error.stack);
  }
  stage.end();
}

process.on("exit", () => stages.forEach((stage) => stage.end()));
process.on("SIGINT", () => process.exit(130));
process.on("SIGTERM", () => process.exit(143));

rmSync(FAILURES, { recursive: true, force: true });
const browser = await launch();
const waiting = readdirSync(SUITES).sort();
const lanes = Array.from({ length: SUITES_AT_ONCE }, async () => {
  while (waiting.length > 0) await runSuite(browser, waiting.shift(), process.argv.slice(2));
});
await Promise.all(lanes);
await browser.close();
console.log(`${passed.length} passed, ${failed.length} failed${failed.map((name) => `; ${name}`).join("")}`);
process.exit(failed.length > 0 || passed.length === 0 ? 1 : 0);
