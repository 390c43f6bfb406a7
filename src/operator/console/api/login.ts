import { toBase64, utf8 } from "../text/bytes";
import { Session } from "./schema";
import { Store } from "./store";

export type Way = Session["logins"][number];

export interface LoginPrompt {
  reason: string;
  ways: Way[];
  /** Ends the prompt: with the value of an Authorization header that the broker has accepted, or with null. */
  answer: (authorization: string | null) => void;
}

export const loginPrompt = new Store<LoginPrompt | null>(null);

// The credentials exist only here, so they end with the page.
let authorization: string | null = null;
let pending: Promise<boolean> | null = null;
let wasDeclined = false;

export const currentAuthorization = () => authorization;
export const basic = (user: string, password: string) => `Basic ${toBase64(utf8(`${user}:${password}`))}`;

/** Tells whether the person has logged in. After a refusal, only what the person does asks again; polls do not. */
export function askForLogin(reason: string, ways: Way[], isPoll: boolean): Promise<boolean> {
  if (isPoll && wasDeclined && !pending) return Promise.resolve(false);
  pending ??= new Promise((resolve) => {
    const answer = (accepted: string | null) => {
      authorization = accepted ?? authorization;
      wasDeclined = accepted === null;
      pending = null;
      loginPrompt.set(null);
      resolve(accepted !== null);
    };
    loginPrompt.set({ reason, ways, answer });
  });
  return pending;
}
