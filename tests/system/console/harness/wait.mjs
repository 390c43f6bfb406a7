import assert from "node:assert/strict";
import { setTimeout } from "node:timers/promises";

export const PATIENCE_MS = Number(process.env.PATIENCE ?? 60) * 1000;

/** Repeats `check` until it throws no more, and returns its result. */
export async function eventually(check) {
  for (const end = Date.now() + PATIENCE_MS; ; await setTimeout(100)) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > end) throw error;
    }
  }
}

export const becomes = (look, expected) => eventually(async () => assert.deepEqual(await look(), expected));
