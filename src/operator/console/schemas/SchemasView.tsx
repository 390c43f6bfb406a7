import { useEffect } from "react";
import { withQuery } from "../api/client";
import { useResource, useSteady } from "../api/resource";
import { SchemaVersion, SubjectPage, SubjectRow } from "../api/schema";
import { href, useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { plural, UNKNOWN } from "../text/format";
import { Badge } from "../ui/Badge";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { PagedTable, ParamCheck, SearchBox, useListing, usePagePath } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { NameLink, View } from "../ui/View";
import { RegisterSchema } from "./dialogs";
import { SchemaText } from "./SchemaText";
import { typeName } from "./subject";

const COLUMNS: Column<SubjectRow>[] = [
  {
    title: "Subject",
    sort: "name",
    cell: ({ subject, deleted }) => (
      <>
        <NameLink to={href(["schemas", subject], { deleted })}>{subject}</NameLink> {deleted && <Badge>Deleted</Badge>}
      </>
    ),
  },
  { title: "Type", cell: ({ type }) => typeName(type) },
  { title: "Latest version", look: "number", cell: ({ version }) => version ?? UNKNOWN },
  { title: "Schema ID", look: "number minor", cell: ({ id }) => id ?? UNKNOWN },
];

const NoRegistry = () => (
  <View title="Schemas" summary="The schema registry is disabled.">
    <section className="card" aria-label="Subjects">
      <Empty icon="schemas" title="This cluster has no schema registry" command="schema.registry.listen: 0.0.0.0:8081">
        Add this setting to the configuration file of each broker, then restart the brokers. Serializers can then
        register schemas, and the console decodes records.
      </Empty>
    </section>
  </View>
);

export function SchemasView() {
  const listing = useListing();
  const path = usePagePath("v1/subjects", listing, { deleted: Boolean(useParam("deleted")) });
  const subjects = useSteady(useResource<SubjectPage>(path));
  if (subjects.data?.has_registry === false) return <NoRegistry />;
  const register = subjects.data && (
    <ChangeButton kind="primary" icon="plus" onClick={() => openDialog(<RegisterSchema />)}>
      Register schema
    </ChangeButton>
  );
  const lead = (
    <>
      <SearchBox label="Search subjects" listing={listing} />
      <ParamCheck label="Deleted subjects" name="deleted" />
    </>
  );
  const empty = (
    <Empty
      icon="schemas"
      title="No subjects that you have permission to see"
      command="tributary schema register orders-value order.avsc"
    >
      A serializer registers its schema when it produces its first record. You can also register a schema on this page
      or with the CLI.
    </Empty>
  );
  return (
    <View
      title="Schemas"
      summary={subjects.data ? plural(subjects.data.total, listing.q ? "matching subject" : "subject") : "\u00a0"}
      actions={register}
    >
      <Panel title="Subjects" of={subjects} lead={lead}>
        {(page) => (
          <PagedTable
            label="Subjects"
            page={page}
            listing={listing}
            rowKey={({ subject }) => subject}
            columns={COLUMNS}
            empty={empty}
          />
        )}
      </Panel>
    </View>
  );
}

/** A record knows only the id of its schema. This view leads on to the version that has it. */
export function SchemaByIdView({ id }: { id: string }) {
  const path = withQuery(`v1/schemas/${encodeURIComponent(id)}`, { subject: useParam("subject") });
  const found = useResource<SchemaVersion>(path, 30_000);
  const { subject, version, deleted } = found.data ?? {};
  useEffect(() => {
    if (subject) location.replace(href(["schemas", subject], { version, deleted }));
  }, [subject, version, deleted]);
  return (
    <View title={`Schema ${id}`} parent="schemas">
      <Panel title="Schema" of={found}>
        {(schema) => <SchemaText version={schema} />}
      </Panel>
    </View>
  );
}
