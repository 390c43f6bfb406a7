// The folder, the ports and the processes of one suite.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

export const ROOT = fileURLToPath(new URL("../../../..", import.meta.url));

let nextPort = Number(process.env.PORT ?? 22000);

function isFree(port) {
  return new Promise((resolve) => {
    const server = createServer().on("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

/** The first of `count` free ports in a row. */
export async function freePorts(count) {
  for (;;) {
    const first = nextPort;
    nextPort += count;
    const free = await Promise.all(Array.from({ length: count }, (_, index) => isFree(first + index)));
    if (free.every(Boolean)) return first;
  }
}

export class Stage {
  folder = mkdtempSync(join(tmpdir(), "console."));
  #endings = [() => rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 })];

  /** `end` must not be asynchronous, because it also runs when the program is interrupted. */
  atEnd(end) {
    this.#endings.unshift(end);
  }

  /** Starts a program that runs until the suite ends. */
  spawn(program, words, options = {}) {
    const child = spawn(program, words, { stdio: ["pipe", "ignore", "ignore"], ...options });
    this.atEnd(() => child.kill("SIGKILL"));
    return child;
  }

  /** Starts an object store, and returns the settings of a cluster that archives `topics` there. */
  async store(topics) {
    const child = this.spawn("python3", ["-m", "harness.bucket", topics], {
      cwd: join(ROOT, "tests"),
      stdio: ["pipe", "pipe", "inherit"],
      env: { ...process.env, PORT: String((await freePorts(1)) - 39) },
    });
    const [line] = await Promise.race([once(child.stdout, "data"), once(child, "exit")]);
    if (!Buffer.isBuffer(line)) throw new Error("the object store has not started");
    return JSON.parse(line);
  }

  end() {
    for (const end of this.#endings.splice(0)) end();
  }
}
