import { ComponentProps } from "react";
import { useMayOperate } from "../api/cluster";
import { Button } from "../ui/Button";

/** A button that begins a change. Those who may only view do not see it. */
export function ChangeButton(props: ComponentProps<typeof Button>) {
  return useMayOperate() ? <Button {...props} /> : null;
}
