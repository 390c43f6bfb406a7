import { pathOf } from "../api/client";
import { useResource } from "../api/resource";
import { DescribedSetting } from "../api/schema";
import { href } from "../app/route";
import { integer, seconds } from "../text/format";
import { Text } from "../text/Text";

/** What becomes of the records of a share group that fail. */
export function ShareTerms({ group }: { group: string }) {
  const { data } = useResource<DescribedSetting[]>(pathOf("groups", group, "/settings"), 15_000);
  if (!data) return null;
  const valueOf = (name: string) => data.find((setting) => setting.name === name)?.value ?? "";
  const topic = valueOf("errors.deadletterqueue.topic.name");
  return (
    <p className="muted">
      A member holds a record for {seconds(Number(valueOf("share.record.lock.duration.ms")) / 1000)}. After{" "}
      {integer(Number(valueOf("share.delivery.count.limit")))} failed deliveries,{" "}
      {topic ? (
        <>
          it becomes a dead letter in{" "}
          <a href={href(["dead-letters", topic])}>
            <Text>{topic}</Text>
          </a>
          .
        </>
      ) : (
        "it is skipped, because the group has no dead letter topic."
      )}
    </p>
  );
}
