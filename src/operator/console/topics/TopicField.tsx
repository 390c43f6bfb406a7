import { useId } from "react";
import { withQuery } from "../api/client";
import { Page } from "../api/cluster";
import { useResource, useSteady } from "../api/resource";
import { TopicRow } from "../api/schema";
import { TextField, TextFieldProps } from "../ui/fields";
import { useSettled } from "../ui/hooks";

/** A field for the name of a topic, which suggests those that exist. */
export function TopicField(props: TextFieldProps) {
  const id = useId();
  const path = withQuery("v1/topics", { q: useSettled(props.value), limit: 12 });
  const topics = useSteady(useResource<Page<TopicRow>>(path, 60_000)).data?.items ?? [];
  return (
    <>
      <TextField {...props} list={id} />
      <datalist id={id}>
        {topics.map(({ name }) => (
          <option key={name} value={name} />
        ))}
      </datalist>
    </>
  );
}
