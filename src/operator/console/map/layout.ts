// Where the map puts its nodes, and how the streams run between them.

export interface Box {
  left: number;
  top: number;
  width: number;
  height: number;
}

export interface Stream {
  node: Box;
  /** The line that runs this far beside the middle of the stream. */
  pathAt: (shift: number) => string;
  thickness: number;
  /** Where the stream begins and ends, for its gradient. */
  fromX: number;
  toX: number;
}

export interface Layout {
  height: number;
  centre: Box;
  isDense: boolean;
  /** In the order of the rates. */
  streams: Stream[];
}

const MARGIN = 20;
const CENTRE = { width: 176, height: 148 };

/** A stream's width grows with the root of its rate, so that small ones stay visible. */
function thicknessesOf(rates: number[], widest: number): number[] {
  const most = Math.max(1, ...rates);
  return rates.map((rate) => Math.max(3, widest * Math.sqrt(rate / most)));
}

/** One column of sources. Their streams bend towards each other, and arrive side by side as one river. */
function bank(thicknesses: number[], first: Box, pitch: number, centre: Box): Stream[] {
  const isLeft = first.left < centre.left;
  const fromX = isLeft ? first.left + first.width : first.left;
  const toX = isLeft ? centre.left : centre.left + centre.width;
  const at = (share: number) => fromX + (toX - fromX) * share;
  const middle = centre.top + centre.height / 2;
  const top = middle - ((thicknesses.length - 1) * pitch + first.height) / 2;
  let edge = middle - thicknesses.reduce((all, one) => all + one + 1, -1) / 2;
  return thicknesses.map((thickness, index) => {
    const node = { ...first, top: top + index * pitch };
    const [fromY, toY] = [node.top + node.height / 2, edge + thickness / 2];
    edge += thickness + 1;
    // In the bend, a line beside the middle also lies before or behind it.
    const lean = Math.atan((fromY - toY) / ((toX - fromX) * 0.6));
    const pathAt = (shift: number) => {
      const [from, to, aside] = [fromY + shift, toY + shift, shift * lean * 0.75];
      return `M${fromX} ${from}C${at(0.52) + aside} ${from} ${at(0.4) + aside} ${to} ${at(0.96)} ${to}H${toX}`;
    };
    return { node, pathAt, thickness, fromX, toX };
  });
}

function wide(width: number, rates: number[]): Layout {
  const isOneSided = rates.length === 1 || width < 860;
  const rows = isOneSided ? rates.length : Math.ceil(rates.length / 2);
  const isDense = rows > 5;
  const [nodeHeight, pitch] = isDense ? [46, 52] : [58, 72];
  const height = Math.max(280, (rows - 1) * pitch + nodeHeight + 2 * MARGIN);
  const margin = isOneSided ? Math.max(MARGIN, (width - 820) / 2) : MARGIN;
  const left = isOneSided ? width - margin - CENTRE.width : (width - CENTRE.width) / 2;
  const centre = { ...CENTRE, left, top: (height - CENTRE.height) / 2 };
  const node = { left: margin, top: 0, width: 224, height: nodeHeight };
  const thicknesses = thicknessesOf(rates, Math.min(34, (CENTRE.height - 40) / rows));
  const streams = [
    ...bank(thicknesses.slice(0, rows), node, pitch, centre),
    ...bank(thicknesses.slice(rows), { ...node, left: width - margin - node.width }, pitch, centre),
  ];
  return { height, centre, isDense, streams };
}

/** The cluster stands on top, and the streams run up to it along the left edge. */
function narrow(width: number, rates: number[]): Layout {
  const [margin, nodeLeft, pitch] = [14, 84, 56];
  const centre = { left: margin, top: margin, width: width - 2 * margin, height: 128 };
  const mouth = centre.top + centre.height;
  const step = Math.min(7, 34 / rates.length);
  const streams = thicknessesOf(rates, step - 1).map((thickness, index) => {
    const node = { left: nodeLeft, top: mouth + 18 + index * pitch, width: width - nodeLeft - margin, height: 46 };
    const [x, y] = [66 - index * step, node.top + node.height / 2];
    const pathAt = (shift: number) =>
      `M${nodeLeft} ${y - shift}Q${x + shift} ${y - shift} ${x + shift} ${y - 30}V${mouth}`;
    return { node, thickness, pathAt, fromX: nodeLeft, toX: x };
  });
  return { height: mouth + 22 + rates.length * pitch, centre, isDense: true, streams };
}

export const layOut = (width: number, rates: number[]) => (width < 600 ? narrow(width, rates) : wide(width, rates));
