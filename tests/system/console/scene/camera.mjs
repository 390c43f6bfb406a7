// node camera.mjs CONSOLE NAME...     writes docs/images/NAME.png; ./screenshots runs it from the root of the tree.
import { execFileSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { resolve } from "node:path";

const TOOLS = resolve("build/console-tests");
const { chromium } = createRequire(`${TOOLS}/`)("playwright-core");

const press = (scope, name) => scope.getByRole("button", { name, exact: true }).click();

/** Rates come from successive answers, so the page must have watched for a while. */
const trendOf = (page, scope, count) =>
  page.waitForFunction(
    ([scope, count]) => document.querySelector(`${scope} polyline`)?.points.length >= count,
    [scope, count],
  );

async function chooseSpan(page) {
  const { x, y, width } = await page.locator(".brush").boundingBox();
  await page.mouse.move(x + width * 0.36, y + 40);
  await page.mouse.down();
  await page.mouse.move(x + width * 0.84, y + 40);
  await page.mouse.up();
  await page.getByLabel("Filter").fill('json("/origin") == "JFK" and json("/dep_delay") > 30');
}

const LATE = encodeURIComponent('json("/dest") == "SFO" and json("/dep_delay") > 30');

const PICTURES = {
  console: { at: "", isDark: true, width: 1440, height: 905, scale: 2, act: (page) => trendOf(page, ".source", 25) },
  welcome: { at: "", height: 540, act: (page) => page.getByText("Welcome to Tributary").waitFor() },
  trouble: { at: "", height: 540, act: (page) => page.getByText("The cluster is not healthy").waitFor() },
  map: { at: "map?link=ap-south", height: 1000, act: (page) => trendOf(page, ".source", 12) },
  topics: { at: "topics", height: 540, act: (page) => trendOf(page, "table", 10) },
  group: { at: "groups/arrival-boards", isDark: true },
  transactions: { at: "transactions", height: 540 },
  access: { at: "access/rules", height: 540 },
  "dead-letters": {
    at: "dead-letters/flights.dead-letters",
    height: 540,
    act: (page) => page.getByText("From flights").waitFor(),
  },
  brokers: {
    at: "brokers",
    act: (page) =>
      page
        .getByText(/^[4-9]\.\d+ MB of/)
        .first()
        .waitFor(),
  },
  records: {
    at: `topics/flights/records?filter=${LATE}`,
    isDark: true,
    width: 1440,
    height: 860,
    act: (page) => page.locator("table.records tbody tr").nth(2).click(),
  },
  archive: {
    at: "archive/departures",
    isDark: true,
    async act(page) {
      await chooseSpan(page);
      await press(page, "Count");
      await page.getByText("Done", { exact: true }).waitFor();
    },
  },
  replay: {
    at: "archive/departures",
    height: 640,
    async act(page) {
      await chooseSpan(page);
      await press(page, "Replay");
      await page.getByLabel("Target topic").fill("flights.delayed");
      await press(page, "Preview");
      await page.getByText(/^Copy [\d,]+ records to/).waitFor();
    },
  },
};

/** The pictures show the console of this tree, even if the brokers were built before its last change. */
function bundle() {
  const options = ["--bundle", "--jsx=automatic", '--define:process.env.NODE_ENV="production"', "--log-level=warning"];
  execFileSync("esbuild", ["src/operator/console/main.tsx", ...options, `--outfile=${TOOLS}/bundle/console.js`], {
    env: { ...process.env, NODE_PATH: "/usr/share/nodejs" },
  });
}

async function take(browser, address, { at, isDark, width = 1280, height = 800, scale = 1.5, act }) {
  const page = await browser.newPage({
    viewport: { width, height },
    deviceScaleFactor: scale,
    colorScheme: isDark ? "dark" : "light",
    reducedMotion: "reduce",
  });
  page.setDefaultTimeout(120_000);
  for (const file of ["console.js", "console.css"])
    await page.route(`**/${file}`, (route) => route.fulfill({ path: `${TOOLS}/bundle/${file}` }));
  await page.goto(`${address}/#/${at}`);
  await page.locator(".age").first().waitFor();
  await act?.(page);
  await page.waitForFunction(
    () => !document.querySelector(".skeleton") && !document.body.innerText.includes("Checking"),
  );
  await page.mouse.move(0, 0);
  await page.evaluate(() => window.scrollTo(0, 0));
  const picture = await page.screenshot();
  await page.close();
  return picture;
}

const [address, ...names] = process.argv.slice(2);
bundle();
mkdirSync("docs/images", { recursive: true });
const browser = await chromium.launch({ executablePath: "/usr/bin/chromium", args: ["--font-render-hinting=none"] });
try {
  for (const name of names) {
    const input = await take(browser, address, PICTURES[name]);
    writeFileSync(
      `docs/images/${name}.png`,
      execFileSync("pngquant", ["--speed=1", "--strip", "-"], { input, maxBuffer: 1 << 24 }),
    );
    console.log(`docs/images/${name}.png`);
  }
} finally {
  await browser.close();
}
