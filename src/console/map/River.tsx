import { useId } from "react";
import { useCluster, useSession } from "../api/cluster";
import { href } from "../app/route";
import { perSecond, plural, seconds, UNKNOWN } from "../text/format";
import { Text } from "../text/Text";
import { useWidth } from "../ui/hooks";
import { Box, layOut, Stream } from "./layout";
import { Link, LinkState, toneOf } from "./link";

function Water({
  stream: { path, thickness, fromX, toX },
  link,
  rate,
  isFaded,
}: {
  stream: Stream;
  link: Link;
  rate?: number;
  isFaded: boolean;
}) {
  const id = useId();
  const isOpen = link.state === "running" || link.state === "degraded";
  return (
    <g className={`water tone-${link.state === "running" ? "info" : toneOf(link.state)} ${isFaded ? "faded" : ""}`}>
      <linearGradient id={id} gradientUnits="userSpaceOnUse" x1={fromX} x2={toX} y1={0} y2={0}>
        <stop offset="0" stopOpacity="0.22" />
        <stop offset="1" stopOpacity="0.8" />
      </linearGradient>
      {isOpen ? <path d={path} stroke={`url(#${id})`} strokeWidth={thickness} /> : <path className="dry" d={path} />}
      {isOpen && Boolean(rate) && (
        <path className="drops" d={path} strokeWidth={Math.min(3, Math.max(1.5, thickness / 3))} />
      )}
    </g>
  );
}

function Source({ link, box, rate, isChosen }: { link: Link; box: Box; rate?: number; isChosen: boolean }) {
  const stuck = link.failed + link.stalled;
  return (
    <a
      className="source"
      style={box}
      href={href(["map"], { link: isChosen ? null : link.name })}
      aria-current={isChosen || undefined}
    >
      <div className="spread">
        <strong>
          <Text>{link.name}</Text>
        </strong>
        <LinkState state={link.state} />
      </div>
      <div className="address">
        <Text>{link.source[0] ?? UNKNOWN}</Text>
      </div>
      <div className="spread">
        <div>{stuck > 0 ? <span className="toned tone-warn">{stuck} stuck</span> : perSecond(rate)}</div>
        <div>
          <span className="muted">lag</span> {seconds(link.lag_seconds)}
        </div>
      </div>
    </a>
  );
}

function Centre({ box, rate }: { box: Box; rate?: number }) {
  const region = useSession().data?.region;
  const cluster = useCluster().data;
  return (
    <div className="centre" style={box}>
      <span>
        <Text>{region ?? "This cluster"}</Text>
      </span>
      <strong>{perSecond(rate)}</strong>
      <small>
        {cluster ? `${plural(cluster.brokers.length, "broker")} · ${plural(cluster.topics, "topic")}` : "\u00a0"}
      </small>
    </div>
  );
}

interface Props {
  links: Link[];
  /** Offsets per second that the link reads at its source. */
  rateOf: (link: Link) => number | undefined;
  chosen?: string;
}

export function River({ links, rateOf, chosen }: Props) {
  const [ref, width] = useWidth();
  const rates = links.map(rateOf);
  const { height, centre, streams, isDense } = layOut(
    width,
    rates.map((rate) => rate ?? 0),
  );
  const total = rates.reduce((all, rate) => (rate === undefined ? all : (all ?? 0) + rate), undefined);
  const drawn = links.flatMap((link, index) => {
    const stream = streams[index];
    return stream && width > 0 ? [{ link, stream, rate: rates[index] }] : [];
  });
  const hasChoice = links.some(({ name }) => name === chosen);
  return (
    <div className={isDense ? "river dense" : "river"} ref={ref} style={{ height }}>
      <svg width={width} height={height} aria-hidden="true">
        {drawn.map((one) => (
          <Water key={one.link.name} {...one} isFaded={hasChoice && one.link.name !== chosen} />
        ))}
      </svg>
      {width > 0 && <Centre box={centre} rate={total} />}
      {drawn.map(({ link, stream, rate }) => (
        <Source key={link.name} link={link} box={stream.node} rate={rate} isChosen={link.name === chosen} />
      ))}
    </div>
  );
}
