import { ButtonHTMLAttributes, useEffect, useState } from "react";
import { Icon, IconName } from "./Icon";

interface Props extends ButtonHTMLAttributes<HTMLButtonElement> {
  kind?: "primary" | "danger" | "quiet";
  icon?: IconName;
  /** The accessible name, if the content does not say enough. */
  label?: string;
}

export function Button({ kind, icon, label, children, ...rest }: Props) {
  const className = `button ${kind ?? ""} ${children ? "" : "square"}`;
  return (
    <button type="button" className={className} aria-label={label} title={children ? undefined : label} {...rest}>
      {icon && <Icon name={icon} />}
      {children}
    </button>
  );
}

/** Pages without TLS have no navigator.clipboard, except on loopback. */
async function copy(text: string): Promise<boolean> {
  if (window.isSecureContext)
    return navigator.clipboard.writeText(text).then(
      () => true,
      () => false,
    );
  const fill = (event: ClipboardEvent) => {
    event.clipboardData?.setData("text/plain", text);
    event.preventDefault();
  };
  document.addEventListener("copy", fill);
  const isCopied = document.execCommand("copy");
  document.removeEventListener("copy", fill);
  return isCopied;
}

export function CopyButton({ text, label }: { text: string; label: string }) {
  const [outcome, setOutcome] = useState<boolean | null>(null);
  useEffect(() => {
    if (outcome === null) return;
    const timer = setTimeout(() => setOutcome(null), 1500);
    return () => clearTimeout(timer);
  }, [outcome]);
  const onClick = () => void copy(text).then(setOutcome);
  if (outcome === null) return <Button kind="quiet" icon="copy" label={label} onClick={onClick} />;
  return (
    <Button
      kind="quiet"
      icon={outcome ? "check" : "warning"}
      label={outcome ? "Copied" : "Could not copy to the clipboard"}
      onClick={onClick}
    />
  );
}
