import { Tabs, View } from "../ui/View";
import { QuotasPanel } from "./QuotasPanel";
import { RulesPanel } from "./RulesPanel";
import { UsersPanel } from "./UsersPanel";

export function AccessView({ tab = "users" }: { tab?: string }) {
  return (
    <View title="Access" summary="Authentication, authorization and quotas for Kafka clients.">
      <Tabs base={["access"]} tabs={["users", "rules", "quotas"]} titles={{ rules: "ACLs" }} current={tab} />
      {tab === "users" && <UsersPanel />}
      {tab === "rules" && <RulesPanel />}
      {tab === "quotas" && <QuotasPanel />}
    </View>
  );
}
