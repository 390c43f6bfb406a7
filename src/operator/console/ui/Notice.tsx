import { ReactNode } from "react";
import { capital } from "../text/format";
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

/** The broker writes in lower case. A name at the start of a line has a colon after it, and stays as it is. */
const asSentence = (line: string) => line.replace(/^[a-z]+ /, capital);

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
  return <Notice tone={tone} title={title} text={[...lines.slice(0, most).map(asSentence), ...more].join("\n")} />;
}
