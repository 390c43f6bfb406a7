import { Notice } from "../ui/Notice";

export const ForgedOrigin = () => (
  <Notice tone="warn" text="This target comes from the records' headers, which any producer can forge. Check it." />
);
