import { InputHTMLAttributes, ReactNode, useId } from "react";
import { visible } from "../text/Text";

export function Form({
  onSubmit,
  className,
  children,
}: {
  onSubmit: () => void;
  className?: string;
  children: ReactNode;
}) {
  return (
    <form
      className={className}
      onSubmit={(event) => {
        event.preventDefault();
        onSubmit();
      }}
    >
      {children}
    </form>
  );
}

export const Row = ({ children }: { children: ReactNode }) => <div className="fields">{children}</div>;

interface FieldProps<T> {
  label: string;
  hint?: string;
  value: T;
  onChange: (value: T) => void;
}

type Control = (ids: { id: string; "aria-describedby"?: string }) => ReactNode;

function Labelled({ label, hint, children }: { label: string; hint?: string; children: Control }) {
  const id = useId();
  return (
    <div className="field">
      <label htmlFor={id}>{label}</label>
      {children({ id, "aria-describedby": hint && `${id}hint` })}
      {hint && <small id={`${id}hint`}>{hint}</small>}
    </div>
  );
}

export type TextFieldProps = FieldProps<string> & Omit<InputHTMLAttributes<HTMLInputElement>, "value" | "onChange">;

export function TextField({ label, hint, onChange, ...rest }: TextFieldProps) {
  return (
    <Labelled label={label} hint={hint}>
      {(ids) => (
        <input
          {...ids}
          autoComplete="off"
          autoCapitalize="off"
          spellCheck={false}
          {...rest}
          onChange={(event) => onChange(event.target.value)}
        />
      )}
    </Labelled>
  );
}

export const NumberField = (props: TextFieldProps) => <TextField type="number" min={0} {...props} />;

/** What a NumberField holds, as an option of a request. */
export const numberOf = (text: string) => (text === "" ? undefined : Number(text));

export function TextArea({
  label,
  hint,
  onChange,
  ...rest
}: FieldProps<string> & { rows: number; placeholder?: string; disabled?: boolean }) {
  return (
    <Labelled label={label} hint={hint}>
      {(ids) => <textarea {...ids} spellCheck={false} {...rest} onChange={(event) => onChange(event.target.value)} />}
    </Labelled>
  );
}

export type Choices<T> = [value: T, label: string][];

export function Select<T extends string>({
  label,
  hint,
  value,
  onChange,
  choices,
}: FieldProps<T> & { choices: Choices<T> }) {
  return (
    <Labelled label={label} hint={hint}>
      {(ids) => (
        <select {...ids} value={value} onChange={(event) => onChange(event.target.value as T)}>
          {choices.map(([choice, text]) => (
            <option key={choice} value={choice}>
              {visible(text)}
            </option>
          ))}
        </select>
      )}
    </Labelled>
  );
}

export function Check({ label, value, onChange }: FieldProps<boolean>) {
  return (
    <label className="check">
      <input type="checkbox" checked={value} onChange={(event) => onChange(event.target.checked)} />
      {label}
    </label>
  );
}

export function Segments<T extends string>({
  label,
  value,
  onChange,
  choices,
}: FieldProps<T> & { choices: Choices<T> }) {
  return (
    <div className="segments" role="group" aria-label={label}>
      {choices.map(([choice, text]) => (
        <button key={choice} type="button" aria-pressed={choice === value} onClick={() => onChange(choice)}>
          {text}
        </button>
      ))}
    </div>
  );
}
