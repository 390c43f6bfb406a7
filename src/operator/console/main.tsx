import { firstAnswers } from "./app/firstAnswers";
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

// To draw the page once costs far less than to draw it again for each answer.
const PATIENCE_MS = 100;

startTheme();
const root = document.getElementById("root");
const patience = new Promise((resolve) => setTimeout(resolve, PATIENCE_MS));
void Promise.race([firstAnswers, patience]).then(() => root && createRoot(root).render(<App />));
