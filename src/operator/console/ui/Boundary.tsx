import { Component, ReactNode } from "react";
import { Button } from "./Button";
import { Notice } from "./Notice";

/** Keeps a part that cannot be drawn from taking the page with it. */
export class Boundary extends Component<{ children: ReactNode }, { fault: string | null }> {
  override state = { fault: null };

  static getDerivedStateFromError(error: unknown) {
    return { fault: String(error) };
  }

  override render() {
    if (this.state.fault === null) return this.props.children;
    const retry = <Button onClick={() => this.setState({ fault: null })}>Try again</Button>;
    return (
      <Notice tone="bad" title="The console could not display this section" text={this.state.fault} action={retry} />
    );
  }
}
