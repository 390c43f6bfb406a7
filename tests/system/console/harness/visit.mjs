// The pages of one test, and all that must not happen in them.
import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { PATIENCE_MS } from "./wait.mjs";

const LOST =
  /^Failed to load resource: net::ERR_(CONNECTION_(REFUSED|RESET|CLOSED)|EMPTY_RESPONSE|SOCKET_NOT_CONNECTED)$/;

// Without a graphics card, animations would take most of the machine.
const SCREEN = { viewport: { width: 1280, height: 800 }, reducedMotion: "reduce" };

export class Visit {
  #browser;
  #pages = [];
  #errors = [];
  #allowed = [];

  constructor(browser) {
    this.#browser = browser;
  }

  /** Opens a page in a browser that has seen nothing yet. */
  open = async (url, options = {}) => {
    const context = await this.#browser.newContext({ ...SCREEN, ...options });
    context.setDefaultTimeout(PATIENCE_MS);
    const page = await context.newPage();
    this.#pages.push(page);
    await this.#watch(page, new URL(url).origin);
    await page.goto(url);
    return page;
  };

  /** The test provokes this status at these paths, so the browser may log it. */
  allowStatus = (status, path) => {
    const line = new RegExp(`^Failed to load resource: the server responded with a status of ${status}\\b`);
    this.#allowed.push(({ text, url }) => line.test(text) && path.test(url));
  };

  allowLostConnections = () => {
    this.#allowed.push(({ text }) => LOST.test(text));
  };

  async #watch(page, origin) {
    const note = (text, url = "") => this.#errors.push({ text, url });
    page.on("console", (message) => message.type() === "error" && note(message.text(), message.location().url));
    page.on("pageerror", (error) => note(`uncaught: ${error.stack}`));
    page.on("crash", () => note("the page has crashed"));
    page.on("popup", (popup) => note("a window has opened", popup.url()));
    page.on("dialog", (dialog) => {
      note(`a dialog of the browser has opened: ${dialog.message()}`);
      void dialog.dismiss();
    });
    page.context().on("request", (request) => {
      if (new URL(request.url()).origin !== origin) note("a request to another origin", request.url());
    });
    await page.addInitScript(() =>
      addEventListener("securitypolicyviolation", (event) => console.error(`violates ${event.violatedDirective}`)),
    );
  }

  faults() {
    const faults = this.#errors.filter((error) => !this.#allowed.some((allows) => allows(error)));
    return [...new Set(faults.map(({ text, url }) => `${text} ${url}`))];
  }

  /** Saves a picture of the last page, and returns what it shows. */
  async describe(file) {
    const page = this.#pages.at(-1);
    if (!page) return "no page is open";
    mkdirSync(dirname(file), { recursive: true });
    await page.screenshot({ path: file });
    const dialogs = page.getByRole("dialog");
    const shown = await ((await dialogs.count()) > 0 ? dialogs.last() : page.getByRole("main")).ariaSnapshot();
    return `${page.url().slice(0, 200)}\n${shown.replace(/^(.{300}).+$/gm, "$1…").slice(0, 5000)}`;
  }

  async end() {
    await Promise.all(this.#pages.map((page) => page.context().close()));
  }
}
