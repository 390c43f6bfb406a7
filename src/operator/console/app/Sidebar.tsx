import { useState } from "react";
import { asApiError, logOut } from "../api/client";
import { useHealth, useSession } from "../api/cluster";
import { askForLogin } from "../api/login";
import { Session } from "../api/schema";
import { useStore } from "../api/store";
import { Text } from "../text/Text";
import { Status } from "../ui/Badge";
import { Button } from "../ui/Button";
import { Icon, IconName } from "../ui/Icon";
import { GoToButton } from "./GoTo";
import { href } from "./route";
import { SECTIONS } from "./sections";
import { chooseTheme, Theme, theme } from "./theme";

const THEMES: [Theme, string, IconName][] = [
  ["system", "System theme", "screen"],
  ["light", "Light theme", "sun"],
  ["dark", "Dark theme", "moon"],
];

/** As in icon.svg. An image would cost a request and a document of its own. */
const Logo = () => (
  <svg viewBox="0 0 32 32" width="26" height="26" aria-hidden="true">
    <rect width="32" height="32" rx="8" fill="#0b8494" />
    <path
      d="M6 9c8 0 6 7 14 7M6 23c8 0 6-7 14-7M6 16h20"
      fill="none"
      stroke="#fff"
      strokeWidth="2.4"
      strokeLinecap="round"
    />
  </svg>
);

function ThemeSwitch() {
  const chosen = useStore(theme);
  return (
    <div className="segments" role="group" aria-label="Theme">
      {THEMES.map(([value, label, icon]) => (
        <button
          key={value}
          aria-label={label}
          title={label}
          aria-pressed={chosen === value}
          onClick={() => chooseTheme(value)}
        >
          <Icon name={icon} />
        </button>
      ))}
    </div>
  );
}

function HealthWord() {
  const { data, error } = useHealth();
  if (error) return <Status tone="bad">{error.status === null ? "Not responding" : "Health unknown"}</Status>;
  if (!data) return <Status tone="plain">Checking</Status>;
  return <Status tone={data.healthy ? "good" : "bad"}>{data.healthy ? "Healthy" : "Not healthy"}</Status>;
}

function Login({ session: { user, role, logins } }: { session: Session }) {
  const isRefused = useHealth().error?.status === 401;
  const [failure, setFailure] = useState("");
  const isIn = user && !isRefused;
  const leave = () => void logOut(logins).catch((error: unknown) => setFailure(asApiError(error).message));
  return (
    <>
      <span>{isRefused ? "Your session has ended" : <Text>{`${user ?? "Anonymous"} (role: ${role})`}</Text>}</span>
      <span>
        {(!isIn || logins.includes("password")) && (
          <button
            className="link"
            onClick={() => void askForLogin("Log in with the credentials of a console user.", logins, false)}
          >
            {isIn ? "Switch user" : "Log in"}
          </button>
        )}
        {isIn && logins.includes("password") && " · "}
        {isIn && (
          <button className="link" onClick={leave}>
            Log out
          </button>
        )}
      </span>
      {failure && (
        <span role="alert">
          <Text>{`You are still logged in. ${failure}`}</Text>
        </span>
      )}
    </>
  );
}

function Whereabouts() {
  const session = useSession().data;
  return (
    <div className="whereabouts">
      <HealthWord />
      {session && (
        <span>
          Node {session.node} · version <Text>{session.version}</Text>
        </span>
      )}
      {session && session.logins.length > 0 && <Login session={session} />}
    </div>
  );
}

export function Sidebar({ view }: { view: string }) {
  const [isOpen, setOpen] = useState(false);
  const region = useSession().data?.region;
  return (
    <header className="sidebar" data-open={isOpen}>
      <div className="brand">
        <a href={href([])}>
          <Logo />
          Tributary
        </a>
        {region && (
          <span className="badge">
            <Text>{region}</Text>
          </span>
        )}
        <Button kind="quiet" icon="menu" label="Menu" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)} />
      </div>
      <nav aria-label="Views">
        <GoToButton />
        {SECTIONS.map(({ title, entries }) => (
          <div key={title ?? ""}>
            {title && <p>{title}</p>}
            {entries.map(([target, name, icon]) => (
              <a
                key={target}
                href={href([target])}
                aria-current={target === view ? "page" : undefined}
                onClick={() => setOpen(false)}
              >
                <Icon name={icon} />
                {name}
              </a>
            ))}
          </div>
        ))}
      </nav>
      <div className="sidebar-foot">
        <Whereabouts />
        <ThemeSwitch />
      </div>
    </header>
  );
}
