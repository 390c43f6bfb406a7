import { ReactNode } from "react";

export type Tone = "good" | "warn" | "bad" | "info" | "plain";

interface Props {
  tone?: Tone;
  children: ReactNode;
}

export function Badge({ tone = "plain", children }: Props) {
  return <span className={`badge tone-${tone}`}>{children}</span>;
}

/** A state as a word, with a dot in its colour. */
export function Status({ tone = "plain", children }: Props) {
  return <span className={`status tone-${tone}`}>{children}</span>;
}
