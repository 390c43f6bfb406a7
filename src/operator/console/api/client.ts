import { isObject, parseExact } from "./json";
import { askForLogin, currentAuthorization, Way } from "./login";
import { Failure, Report as AnyReport } from "./schema";

export type Report<T> = AnyReport & { result: T };

export interface Call {
  method: "GET" | "POST" | "PUT" | "PATCH" | "DELETE";
  path: string;
  body?: Record<string, unknown>;
}

export interface CallOptions {
  signal?: AbortSignal;
  timeoutMs?: number;
  isPoll?: boolean;
  /** Tries these credentials, and asks for no others. */
  authorization?: string;
}

export class ApiError extends Error {
  /** `status` is null if no answer came. `report` has what a request did that failed only in part. */
  constructor(
    message: string,
    readonly status: number | null,
    readonly report: Partial<Failure> = {},
  ) {
    super(message);
  }
}

export const asApiError = (error: unknown) => (error instanceof ApiError ? error : new ApiError(String(error), null));

type QueryValue = string | number | boolean | null | undefined;
export type Query = Record<string, QueryValue>;

/** Adds the options that have a value. */
export function withQuery(path: string, query: Query): string {
  const given = Object.entries(query).filter(([, value]) => value === 0 || Boolean(value));
  const text = given.map(([name, value]) => `${name}=${encodeURIComponent(String(value))}`).join("&");
  return text ? `${path}${path.includes("?") ? "&" : "?"}${text}` : path;
}

/** The path of a topic, group, user, link or subject. A name that a URL's path might change goes into the query. */
export function pathOf(kind: "topics" | "groups" | "users" | "links" | "subjects", name: string, tail = ""): string {
  const isPlain = /^\w[\w.-]*$/.test(name) && !["moves", "reassign", "cancel-moves", "elect"].includes(name);
  return isPlain ? `v1/${kind}/${name}${tail}` : `v1/${kind}/-${tail}?name=${encodeURIComponent(name)}`;
}

export interface Answer {
  status: number;
  headers: Headers;
  body: ArrayBuffer;
}

async function exchange({ method, path, body }: Call, options: CallOptions): Promise<Answer> {
  const { signal, timeoutMs = 20_000, authorization = currentAuthorization() } = options;
  const controller = new AbortController();
  const abort = () => controller.abort();
  const timer = setTimeout(abort, timeoutMs);
  signal?.addEventListener("abort", abort);
  if (signal?.aborted) abort();
  const headers = new Headers({ "X-Tributary-Request": "1" });
  if (authorization) headers.set("Authorization", authorization);
  if (body) headers.set("Content-Type", "application/json");
  try {
    // The page's own address may contain a login, which fetch refuses.
    const url = new URL(path, location.origin + location.pathname);
    const response = await fetch(url, {
      method,
      headers,
      body: body && JSON.stringify(body),
      signal: controller.signal,
    });
    return { status: response.status, headers: response.headers, body: await response.arrayBuffer() };
  } catch {
    if (controller.signal.aborted) throw new ApiError(`The broker did not respond within ${timeoutMs / 1000} s.`, null);
    throw new ApiError(
      "The broker is not responding. Check that it is running, or open the console on another broker.",
      null,
    );
  } finally {
    clearTimeout(timer);
    signal?.removeEventListener("abort", abort);
  }
}

const textOf = (body: ArrayBuffer) => new TextDecoder().decode(body);

function errorOf({ status, body }: Answer): ApiError {
  const text = textOf(body);
  try {
    const json = parseExact(text);
    if (isObject(json))
      return new ApiError(typeof json.error === "string" ? json.error : `Status ${status}`, status, json);
  } catch {
    // A proxy answers with text or a page of its own.
  }
  const detail = text.trimStart().startsWith("<") ? "" : text.trim().slice(0, 300);
  return new ApiError(detail || `The broker, or a proxy in front of it, responded with status ${status}.`, status);
}

const needsLogin = ({ status, report }: ApiError) => status === 401 || report.code === "lacks_role";

/** Sends a request. If it needs a login, asks for one and sends it again. */
export async function send(call: Call, options: CallOptions = {}): Promise<Answer> {
  for (let isFirst = true; ; isFirst = false) {
    const used = currentAuthorization();
    const answer = await exchange(call, options);
    if (answer.status < 300) return answer;
    const error = errorOf(answer);
    if (!needsLogin(error) || options.authorization || (options.isPoll && error.status === 403)) throw error;
    if (used !== currentAuthorization()) continue;
    const reason =
      error.status === 401
        ? "Log in to continue. If you were logged in, your credentials are no longer valid."
        : error.message;
    const ways = (answer.headers.get("X-Tributary-Logins") ?? "password").split(",") as Way[];
    if (!(await askForLogin(reason, ways, isFirst && Boolean(options.isPoll)))) throw error;
  }
}

/** The reload drops what the page has shown. The cookie makes the broker refuse a password that the browser keeps. */
export async function logOut(ways: Way[]): Promise<void> {
  if (ways.includes("sign-on")) {
    const answer = await exchange({ method: "POST", path: "auth/logout" }, {});
    if (answer.status >= 300 && answer.status !== 401) throw errorOf(answer);
  }
  if (ways.includes("password")) document.cookie = "tributary_forget=1; Max-Age=10; SameSite=Strict";
  location.reload();
}

export async function request<T>(call: Call, options: CallOptions = {}): Promise<Report<T>> {
  const answer = await send({ ...call, path: withQuery(call.path, { report: true }) }, options);
  const text = textOf(answer.body);
  try {
    return parseExact(text) as Report<T>;
  } catch {
    throw new ApiError("The response is not JSON. It may have come from a proxy instead of the broker.", null);
  }
}
