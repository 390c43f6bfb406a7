// Sends the requests of the first view while the rest of the script still has to run, so it imports no view.
import { LATE_WITH_MEMBERS, LATE_WITHOUT_MEMBERS } from "../api/lateGroups";
import { loadEarly } from "../api/resource";
import { currentRoute } from "./route";

const OF_SIDEBAR = ["v1/health", "v1/session"];
const OF_OVERVIEW = [
  "v1/activity?minutes=5",
  "v1/brokers",
  "v1/quorum",
  "v1/links",
  "v1/archive",
  "v1/cluster",
  "v1/topics?limit=1",
  LATE_WITH_MEMBERS,
  LATE_WITHOUT_MEMBERS,
];

const paths = currentRoute().path.length === 0 ? [...OF_SIDEBAR, ...OF_OVERVIEW] : OF_SIDEBAR;

export const firstAnswers = Promise.all(paths.map(loadEarly));
