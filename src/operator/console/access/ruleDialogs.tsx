import { useState } from "react";
import { asApiError, request, withQuery } from "../api/client";
import { Rule, Verdict } from "../api/schema";
import { ChangeDialog } from "../change/ChangeDialog";
import { sentence, words } from "../text/format";
import { Button } from "../ui/Button";
import { closeDialog, Dialog } from "../ui/Dialog";
import { Check, Form } from "../ui/fields";
import { Notice } from "../ui/Notice";
import { resourceOption, useRuleFields } from "./rule";

export function AddRule() {
  const { fields, hasName, options } = useRuleFields();
  const [prefix, setPrefix] = useState(false);
  const [deny, setDeny] = useState(false);
  return (
    <ChangeDialog
      title="Add a rule"
      verb="Add rule"
      call={options && { method: "POST", path: "v1/acls", body: { ...options, prefix: prefix && hasName, deny } }}
    >
      {fields}
      {hasName && <Check label="Also every name that begins like this" value={prefix} onChange={setPrefix} />}
      <Check label="Deny. A denial wins over every rule that allows" value={deny} onChange={setDeny} />
    </ChangeDialog>
  );
}

export function RemoveRule({ rule }: { rule: Rule }) {
  const body = {
    principals: [rule.principal],
    operations: [rule.operation],
    hosts: [rule.host],
    ...resourceOption(rule.resource_type, rule.resource_name),
    prefix: rule.pattern_type === "PREFIXED",
    [rule.permission === "DENY" ? "deny" : "allow"]: true,
  };
  return (
    <ChangeDialog
      title={`Remove a rule of ${rule.principal}`}
      verb="Remove rule"
      about="This holds for open connections too."
      call={{ method: "POST", path: "v1/acls/remove", body }}
    />
  );
}

/** A denial is a failure of the command, so it may come with an error. */
async function check(options: Record<string, unknown>): Promise<Verdict[] | string> {
  const pairs = Object.entries(options).flatMap(([name, value]) =>
    [value].flat().map((one) => ({ [name]: String(one) })),
  );
  try {
    return (await request<Verdict[]>({ method: "GET", path: pairs.reduce(withQuery, "v1/acls/check") })).result;
  } catch (thrown) {
    const { report, message } = asApiError(thrown);
    return Array.isArray(report.result) ? (report.result as Verdict[]) : message;
  }
}

export function CheckAccess() {
  const { fields, options } = useRuleFields();
  const [last, setLast] = useState<{ asked: string; answer: Verdict[] | string }>();
  const asked = JSON.stringify(options);
  const answer = last?.asked === asked ? last.answer : [];
  return (
    <Dialog title="Check access" onClose={closeDialog}>
      <Form onSubmit={() => options && void check(options).then((result) => setLast({ asked, answer: result }))}>
        <div className="dialog-body">
          {fields}
          {typeof answer === "string" ? (
            <Notice tone="bad" title="The check failed" text={answer} />
          ) : (
            answer.map(({ operation, resource_name, allowed, reason }, index) => (
              <Notice
                key={index}
                tone={allowed ? "good" : "warn"}
                title={`${words(operation)} on ${resource_name} is ${allowed ? "allowed" : "denied"}`}
                text={sentence(reason)}
              />
            ))
          )}
        </div>
        <footer>
          <Button kind="quiet" onClick={closeDialog}>
            Close
          </Button>
          <Button kind="primary" type="submit" disabled={!options}>
            Check
          </Button>
        </footer>
      </Form>
    </Dialog>
  );
}
