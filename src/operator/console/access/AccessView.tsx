import { Tabs, View } from "../ui/View";
import { QuotasPanel } from "./QuotasPanel";
import { RulesPanel } from "./RulesPanel";
import { UsersPanel } from "./UsersPanel";

export function AccessView({ tab = "users" }: { tab?: string }) {
  return (
    <View title="Access" summary="Who may connect with a Kafka client, what they may do, and how much.">
      <Tabs base={["access"]} tabs={["users", "rules", "quotas"]} current={tab} />
      {tab === "users" && <UsersPanel />}
      {tab === "rules" && <RulesPanel />}
      {tab === "quotas" && <QuotasPanel />}
    </View>
  );
}
