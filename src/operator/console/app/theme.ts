import { Store } from "../api/store";

export type Theme = "system" | "light" | "dark";

const KEY = "tributary.theme";

function saved(): Theme {
  try {
    const value = localStorage.getItem(KEY);
    return value === "light" || value === "dark" ? value : "system";
  } catch {
    return "system";
  }
}

const prefersDark = matchMedia("(prefers-color-scheme: dark)");

export const theme = new Store<Theme>("system");
export const isDark = new Store(false);

function apply(): void {
  document.documentElement.dataset.theme = theme.get();
  isDark.set(theme.get() === "system" ? prefersDark.matches : theme.get() === "dark");
}

export function startTheme(): void {
  theme.subscribe(apply);
  prefersDark.addEventListener("change", apply);
  theme.set(saved());
}

export function chooseTheme(choice: Theme): void {
  theme.set(choice);
  try {
    localStorage.setItem(KEY, choice);
  } catch {
    // Without storage, the choice lasts as long as the page.
  }
}
