import { useState } from "react";
import { asApiError, request } from "../api/client";
import { basic, LoginPrompt } from "../api/login";
import { refreshAll } from "../api/resource";
import { Button } from "../ui/Button";
import { Dialog } from "../ui/Dialog";
import { Form, TextField } from "../ui/fields";
import { Notice } from "../ui/Notice";
import { rememberView } from "./route";

export function LoginDialog({ prompt }: { prompt: LoginPrompt }) {
  const [user, setUser] = useState("");
  const [password, setPassword] = useState("");
  const [error, setError] = useState("");
  const cancel = () => prompt.answer(null);
  const signsOn = prompt.ways.includes("sign-on");
  const hasPassword = prompt.ways.includes("password") || !signsOn;

  async function logIn() {
    const authorization = basic(user, password);
    try {
      await request({ method: "GET", path: "v1/session" }, { authorization });
      prompt.answer(authorization);
      refreshAll();
    } catch (thrown) {
      const { status, message } = asApiError(thrown);
      setError(status === 401 ? "The user name or password is incorrect." : message);
    }
  }

  return (
    <Dialog title="Log in" onClose={cancel} small>
      <Form onSubmit={() => void logIn()}>
        <div className="dialog-body">
          <Notice tone="info" text={prompt.reason} />
          {signsOn && (
            <a className="button primary" href="auth/login" onClick={rememberView}>
              Log in with single sign-on
            </a>
          )}
          {hasPassword && (
            <>
              <TextField label="User" value={user} onChange={setUser} autoComplete="username" />
              <TextField
                label="Password"
                value={password}
                onChange={setPassword}
                type="password"
                autoComplete="current-password"
                hint="You stay logged in until you reload the page. The browser then uses the credentials from its own prompt again."
              />
            </>
          )}
          {error && <Notice tone="bad" text={error} />}
        </div>
        <footer>
          <Button onClick={cancel}>Cancel</Button>
          {hasPassword && (
            <Button kind={signsOn ? undefined : "primary"} type="submit" disabled={!user}>
              Log in
            </Button>
          )}
        </footer>
      </Form>
    </Dialog>
  );
}
