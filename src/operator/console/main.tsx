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
import "./schemas/schemas.css";
import "./map/map.css";
import "./archive/timeline.css";

// To draw the page once costs far less than to draw it again for each answer.
const FIRST_WAIT_MS = 100;

startTheme();
const root = document.getElementById("root");
const firstWait = new Promise((resolve) => setTimeout(resolve, FIRST_WAIT_MS));
void Promise.race([firstAnswers, firstWait]).then(() => root && createRoot(root).render(<App />));
