// Control characters, and those that are invisible or change the direction of text.
const HIDDEN = /([\p{Cc}\p{Cf}\p{Zl}\p{Zp}])/u;
const NAMED: Record<string, string> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

function escape(character: string): string {
  const code = (character.codePointAt(0) ?? 0).toString(16);
  return NAMED[character] ?? (code.length > 4 ? `\\u{${code}}` : `\\u${code.padStart(4, "0")}`);
}

/** Foreign text for a place that takes no elements, such as a label or the title of the tab. */
export const visible = (text: string) => text.replace(new RegExp(HIDDEN, "gu"), escape);

/** Foreign text. It becomes text nodes only, and hides nothing. */
export function Text({ children, multiline }: { children: string; multiline?: boolean }) {
  const parts = children.split(HIDDEN).map((part, index) => {
    if (index % 2 === 0 || (multiline && (part === "\n" || part === "\t"))) return part;
    return (
      <span key={index} className="escape">
        {escape(part)}
      </span>
    );
  });
  return <>{parts}</>;
}
