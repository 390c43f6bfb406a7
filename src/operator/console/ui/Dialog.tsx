import { Fragment, ReactNode, useId, useLayoutEffect, useRef } from "react";
import { Store, useStore } from "../api/store";
import { Text } from "../text/Text";
import { Button } from "./Button";

// A dialog stands outside the views, so what is typed into it outlives their data.
const current = new Store<{ number: number; content: ReactNode }>({ number: 0, content: null });

export const openDialog = (content: ReactNode) => current.set({ number: current.get().number + 1, content });
export const closeDialog = () => openDialog(null);

// It belongs to the address at which it was opened. Only the answer to a change is worth staying for.
window.addEventListener("hashchange", () => {
  if (!document.querySelector("dialog[data-busy=true]")) closeDialog();
});

export function DialogHost() {
  const { number, content } = useStore(current);
  return <Fragment key={number}>{content}</Fragment>;
}

interface Props {
  title: string;
  onClose: () => void;
  small?: boolean;
  /** The dialog waits for an answer that the person must see. */
  isBusy?: boolean;
  children: ReactNode;
}

export function Dialog({ title, onClose, small, isBusy, children }: Props) {
  const ref = useRef<HTMLDialogElement>(null);
  const id = useId();
  useLayoutEffect(() => {
    const dialog = ref.current;
    dialog?.showModal();
    dialog?.querySelector<HTMLElement>("input, textarea, select")?.focus();
    return () => dialog?.close();
  }, []);
  return (
    <dialog
      ref={ref}
      className={small ? "small" : undefined}
      aria-labelledby={id}
      data-busy={isBusy}
      onCancel={(event) => isBusy && event.preventDefault()}
      onClose={onClose}
    >
      <header>
        <h2 id={id}>
          <Text>{title}</Text>
        </h2>
        <Button kind="quiet" icon="close" label="Close the dialog" disabled={isBusy} onClick={onClose} />
      </header>
      {children}
    </dialog>
  );
}
