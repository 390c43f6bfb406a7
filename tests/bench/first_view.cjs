// Opens an address in a new browser, and prints how long it takes until no panel is loading, and how much has arrived by then.
const { chromium } = require("playwright-core");

async function main() {
  const browser = await chromium.launch({ executablePath: "/usr/bin/chromium" });
  const page = await browser.newPage();
  await page.goto(process.argv[2], { waitUntil: "commit" });
  const figures = await page.waitForFunction(() => {
    if (!document.querySelector("section") || document.querySelector("[aria-label=Loading]")) return null;
    const loads = [...performance.getEntriesByType("navigation"), ...performance.getEntriesByType("resource")];
    return { s: performance.now() / 1000, KB: loads.reduce((sum, load) => sum + load.transferSize, 0) / 1000 };
  });
  console.log(JSON.stringify(await figures.jsonValue()));
  await browser.close();
}

main();
