import { IconName } from "../ui/Icon";

export const SECTIONS: { title?: string; entries: [view: string, title: string, icon: IconName][] }[] = [
  {
    entries: [
      ["", "Overview", "overview"],
      ["map", "Map", "map"],
    ],
  },
  {
    title: "Data",
    entries: [
      ["topics", "Topics", "topics"],
      ["schemas", "Schemas", "schemas"],
      ["groups", "Groups", "groups"],
      ["transactions", "Transactions", "transactions"],
      ["archive", "Archive", "archive"],
      ["dead-letters", "Dead letters", "letter"],
    ],
  },
  {
    title: "Cluster",
    entries: [
      ["brokers", "Brokers", "brokers"],
      ["access", "Access", "key"],
    ],
  },
];
