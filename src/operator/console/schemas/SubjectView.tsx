import { pathOf, withQuery } from "../api/client";
import { Resource, useResource, useSteady } from "../api/resource";
import { SchemaDiff, SchemaVersion, Subject } from "../api/schema";
import { href, hrefWith, setParams, useParam } from "../app/route";
import { ChangeButton } from "../change/ChangeButton";
import { plural, words } from "../text/format";
import { Badge } from "../ui/Badge";
import { CopyButton } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { Segments, Select } from "../ui/fields";
import { ParamCheck } from "../ui/lists";
import { Card, Loaded, Panel } from "../ui/Panel";
import { View } from "../ui/View";
import { DeleteSchemas, RegisterSchema, SetCompatibility, SetMode } from "./dialogs";
import { Difference, SchemaText } from "./SchemaText";
import { typeName } from "./subject";

function Changes({ subject, from, to }: { subject: string; from: string; to: number | null }) {
  const difference = useResource<SchemaDiff>(withQuery(pathOf("subjects", subject, "/diff"), { from, to }), 60_000);
  return <Loaded of={difference}>{({ lines }) => <Difference lines={lines} />}</Loaded>;
}

function Version({ subject: { subject, versions }, shown }: { subject: Subject; shown: SchemaVersion }) {
  const numbers = versions.filter(({ deleted }) => !deleted).map(({ version }) => String(version));
  const others = shown.deleted ? [] : numbers.filter((one) => one !== String(shown.version));
  const before = numbers[numbers.indexOf(String(shown.version)) - 1] ?? others[0];
  const asked = useParam("from");
  const from = asked && (others.includes(asked) ? asked : before);
  const tools = (
    <>
      {before && others.length > 0 && (
        <Segments
          label="Display of the version"
          value={from ? "changes" : "schema"}
          onChange={(form) => setParams({ from: form === "changes" ? before : null })}
          choices={[
            ["schema", "Schema"],
            ["changes", "Changes"],
          ]}
        />
      )}
      <CopyButton text={shown.schema} label="Copy the schema" />
      <ChangeButton
        kind="quiet"
        icon="trash"
        label={`Delete version ${shown.version}`}
        onClick={() => openDialog(<DeleteSchemas subject={subject} version={shown} />)}
      />
    </>
  );
  return (
    <Card title={`Version ${shown.version}`} detail={`${typeName(shown.type)} · ID ${shown.id}`} tools={tools}>
      {from && others.length > 0 ? (
        <>
          <div className="compared">
            <Select
              label="Compared with"
              value={from}
              onChange={(one) => setParams({ from: one })}
              choices={others.map((one) => [one, `Version ${one}`])}
            />
          </div>
          <Changes subject={subject} from={from} to={shown.version} />
        </>
      ) : (
        <SchemaText version={shown} />
      )}
    </Card>
  );
}

function Versions({ of, shown }: { of: Resource<Subject>; shown?: SchemaVersion }) {
  const isComparing = Boolean(useParam("from"));
  return (
    <Panel title="Versions" of={of}>
      {({ versions }) => (
        <>
          <nav className="versions" aria-label="Versions">
            {[...versions].reverse().map(({ version, id, deleted }) => (
              <a
                key={version}
                href={hrefWith({ version, from: isComparing ? "before" : null })}
                aria-current={version === shown?.version ? "page" : undefined}
              >
                Version {version} {deleted && <Badge>Deleted</Badge>} <span className="detail">ID {id}</span>
              </a>
            ))}
          </nav>
          <div className="pager">
            <ParamCheck label="Deleted versions" name="deleted" />
          </div>
        </>
      )}
    </Panel>
  );
}

function Actions({ subject }: { subject: Subject }) {
  const latest = subject.versions.filter(({ deleted }) => !deleted).at(-1) ?? subject.versions.at(-1);
  return (
    <>
      <ChangeButton kind="primary" icon="plus" onClick={() => openDialog(<RegisterSchema latest={latest} />)}>
        New version
      </ChangeButton>
      <ChangeButton onClick={() => openDialog(<SetCompatibility subject={subject} />)}>Compatibility</ChangeButton>
      <ChangeButton onClick={() => openDialog(<SetMode subject={subject} />)}>Mode</ChangeButton>
      <ChangeButton kind="quiet" icon="trash" onClick={() => openDialog(<DeleteSchemas subject={subject.subject} />)}>
        Delete
      </ChangeButton>
    </>
  );
}

function summaryOf({ versions, compatibility: { value, inherited } }: Subject): string {
  return `${plural(versions.length, "version")} · compatibility: ${words(value).toLowerCase()}${inherited ? " (the default)" : ""}`;
}

export function SubjectView({ subject }: { subject: string }) {
  const deleted = Boolean(useParam("deleted"));
  const described = useSteady(useResource<Subject>(withQuery(pathOf("subjects", subject), { deleted }), 15_000));
  const asked = useParam("version");
  const { data, error } = described;
  if (error?.status === 404) {
    return (
      <View title={subject} parent="schemas">
        <Empty icon="schemas" title="This subject does not exist">
          <a href={href(["schemas"], { q: subject, deleted: true })}>Search the deleted subjects</a>.
        </Empty>
      </View>
    );
  }
  const shown = asked ? data?.versions.find(({ version }) => String(version) === asked) : data?.versions.at(-1);
  const badge = data && data.mode.value !== "READWRITE" && <Badge tone="warn">{data.mode.value}</Badge>;
  return (
    <View
      title={subject}
      parent="schemas"
      badge={badge}
      summary={data ? summaryOf(data) : "\u00a0"}
      actions={data && <Actions subject={data} />}
    >
      <div className={data && "subject"}>
        <Versions of={described} shown={shown} />
        {data && shown && <Version subject={data} shown={shown} />}
        {data && !shown && (
          <Empty icon="schemas" title="This version is not in the list">
            The version may have been deleted. The list shows only the latest 200 versions.
          </Empty>
        )}
      </div>
    </View>
  );
}
