import { createRoot } from "react-dom/client";
import { App } from "./app/App";
import { startTheme } from "./app/theme";
import "./styles/base.css";
import "./styles/shell.css";
import "./styles/controls.css";
import "./styles/panels.css";
import "./styles/tables.css";
import "./styles/dialogs.css";
import "./charts/charts.css";
import "./overview/overview.css";
import "./records/records.css";
import "./map/map.css";
import "./archive/timeline.css";

startTheme();
const root = document.getElementById("root");
if (root) createRoot(root).render(<App />);
