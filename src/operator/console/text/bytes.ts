export const utf8 = (text: string) => new TextEncoder().encode(text);

export function toBase64(bytes: Uint8Array): string {
  const STEP = 8192;
  let binary = "";
  for (let at = 0; at < bytes.length; at += STEP) binary += String.fromCharCode(...bytes.subarray(at, at + STEP));
  return btoa(binary);
}

export const fromBase64 = (text: string) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0));

export const hex = (bytes: Uint8Array) => Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join(" ");

const LINE = 8;

/** Lines that fit beside a list: their position, their hex digits, and those bytes that are printable ASCII. */
export function hexLines(bytes: Uint8Array): { position: string; digits: string; letters: string }[] {
  return Array.from({ length: Math.ceil(bytes.length / LINE) }, (_, line) => {
    const part = bytes.subarray(line * LINE, (line + 1) * LINE);
    return {
      position: (line * LINE).toString(16).padStart(4, "0"),
      digits: hex(part).padEnd(3 * LINE - 1),
      letters: Array.from(part, (byte) => (byte >= 32 && byte < 127 ? String.fromCharCode(byte) : ".")).join(""),
    };
  });
}
