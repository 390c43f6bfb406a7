import { ReactNode } from "react";
import { sentence } from "../text/format";
import { Text } from "../text/Text";
import { Tone } from "./Badge";
import { Icon } from "./Icon";

interface Props {
  tone: Tone;
  title?: string;
  text?: string;
  action?: ReactNode;
  children?: ReactNode;
}

export function Notice({ tone, title, text, action, children }: Props) {
  const icon = tone === "good" ? "check" : tone === "bad" || tone === "warn" ? "warning" : "info";
  return (
    <div className={`notice tone-${tone}`} role={tone === "bad" ? "alert" : "status"}>
      <Icon name={icon} />
      <div>
        {title && (
          <strong>
            <Text>{title}</Text>
          </strong>
        )}
        {text && (
          <p>
            <Text multiline>{text}</Text>
          </p>
        )}
        {children}
      </div>
      {action}
    </div>
  );
}

const MOST_LINES = 8;

interface NoticesProps {
  tone: Tone;
  title?: string;
  lines?: string[];
  most?: number;
}

/** One notice for the broker's notes or failures, however many there are. */
export function Notices({ tone, title, lines = [], most = MOST_LINES }: NoticesProps) {
  if (lines.length === 0) return null;
  const more = lines.length > most ? [`and ${lines.length - most} more`] : [];
  const shown = [...lines.slice(0, most).map(sentence), ...more];
  if (shown.length === 1) return <Notice tone={tone} title={title} text={shown[0]} />;
  return (
    <Notice tone={tone} title={title}>
      <ul>
        {shown.map((line, index) => (
          <li key={index}>
            <Text multiline>{line}</Text>
          </li>
        ))}
      </ul>
    </Notice>
  );
}
