import { Page, useSession } from "../api/cluster";
import { useResource, useSteady } from "../api/resource";
import { Rule } from "../api/schema";
import { ChangeButton } from "../change/ChangeButton";
import { words } from "../text/format";
import { Text, visible } from "../text/Text";
import { Badge } from "../ui/Badge";
import { Button } from "../ui/Button";
import { openDialog } from "../ui/Dialog";
import { Empty } from "../ui/Empty";
import { PagedTable, SearchBox, useListing, usePagePath } from "../ui/lists";
import { Panel } from "../ui/Panel";
import { Column } from "../ui/Table";
import { isNameable } from "./rule";
import { AddRule, CheckAccess, RemoveRule } from "./ruleDialogs";

const COLUMNS: Column<Rule>[] = [
  {
    title: "Principal",
    cell: ({ principal }) => (
      <span className="name">
        <Text>{principal}</Text>
      </span>
    ),
  },
  {
    title: "Permission",
    cell: ({ permission }) => <Badge tone={permission === "DENY" ? "bad" : "good"}>{words(permission)}</Badge>,
  },
  { title: "Operation", cell: ({ operation }) => words(operation) },
  { title: "Resource type", cell: ({ resource_type }) => words(resource_type) },
  {
    title: "Resource name",
    look: "mono",
    cell: ({ resource_name, pattern_type }) => (
      <>
        <Text>{resource_name}</Text> {pattern_type === "PREFIXED" && <Badge>Prefix</Badge>}
      </>
    ),
  },
  { title: "From", look: "minor", cell: ({ host }) => (host === "*" ? "Any address" : host) },
  {
    title: "Actions",
    look: "actions",
    cell: (rule) =>
      isNameable(rule.resource_type) && (
        <ChangeButton
          kind="quiet"
          label={visible(`Remove the rule ${rule.principal} ${rule.operation} ${rule.resource_name}`)}
          onClick={() => openDialog(<RemoveRule rule={rule} />)}
        >
          Remove
        </ChangeButton>
      ),
  },
];

export function RulesPanel() {
  const listing = useListing();
  const session = useSession();
  const hasRules = session.data?.has_access_rules;
  const path = usePagePath("v1/acls", listing);
  const rules = useSteady(useResource<Page<Rule>>(hasRules || session.error ? path : null, 15_000));
  if (hasRules === false) {
    return (
      <div className="card">
        <Empty icon="key" title="Access control is off">
          Every client may do everything. Set authorizer.class.name and super.users in the brokers&apos; file to turn
          rules on.
        </Empty>
      </div>
    );
  }
  const tools = (
    <>
      <Button onClick={() => openDialog(<CheckAccess />)}>Check access</Button>
      <ChangeButton kind="primary" icon="plus" onClick={() => openDialog(<AddRule />)}>
        Add rule
      </ChangeButton>
    </>
  );
  return (
    <Panel title="Rules" of={rules} lead={<SearchBox label="Search rules" listing={listing} />} tools={tools}>
      {(page) => (
        <PagedTable
          label="Rules"
          page={page}
          listing={listing}
          columns={COLUMNS}
          empty={
            <Empty icon="key" title="No rules yet">
              Only super users may do anything, unless allow.everyone.if.no.acl.found lets everybody do everything.
            </Empty>
          }
        />
      )}
    </Panel>
  );
}
