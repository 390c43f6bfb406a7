import { ReactNode } from "react";
import { Text } from "../text/Text";
import { CopyButton } from "./Button";
import { Icon, IconName } from "./Icon";

export function Command({ children }: { children: string }) {
  return (
    <div className="command">
      <code>
        <Text multiline>{children}</Text>
      </code>
      <CopyButton text={children} label="Copy the command" />
    </div>
  );
}

interface Props {
  icon: IconName;
  title: string;
  command?: string;
  action?: ReactNode;
  children?: ReactNode;
}

export function Empty({ icon, title, command, action, children }: Props) {
  return (
    <div className="empty">
      <span className="emblem">
        <Icon name={icon} />
      </span>
      <h3>{title}</h3>
      {children && <p>{children}</p>}
      {command && <Command>{command}</Command>}
      {action}
    </div>
  );
}
