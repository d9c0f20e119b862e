import type { ComponentChildren as Children } from "preact";
import { useContext, useId, useLayoutEffect, useRef, useState } from "preact/hooks";
import { type Failure, refresh, type Rights, RightsContext, SessionContext } from "../api";
import { trimmed } from "../pasted";
import { Problem } from "./layout";

export type Values = Record<string, string>;

/** Names and other one-line texts lose the spaces at their ends, unless the field has `data-exact`. */
export function valuesOf(form: HTMLFormElement) {
  const values = Object.fromEntries(new FormData(form)) as Values;
  for (const { name, type, dataset } of form.querySelectorAll("input"))
    if (type === "text" && !dataset.exact && name in values) values[name] = trimmed(values[name]);
  return values;
}

export const announce = (detail: string) => dispatchEvent(new CustomEvent("announce", { detail }));

type FieldProps = {
  label: string;
  name: string;
  initial?: string | number | null;
  hint?: string | null;
  placeholder?: string;
  required?: boolean;
  type?: "number" | "password" | "datetime-local";
  min?: number;
  step?: number | "any";
  autocomplete?: string;
  rows?: number;
  options?: string[] | Record<string, string>;
  onValue?: (value: string) => void;
};

export function Field({ label, initial, hint, options, rows, type, onValue, ...rest }: FieldProps) {
  const id = useId();
  const choices = Array.isArray(options) ? options.map((name) => [name, name]) : options && Object.entries(options);
  const [value, setValue] = useState(`${initial ?? choices?.[0]?.[0] ?? ""}`);
  function onInput(event: Event) {
    const { value } = event.target as HTMLInputElement;
    setValue(value);
    onValue?.(value);
  }
  const shared = {
    id,
    value,
    onInput,
    autocomplete: "off",
    "aria-describedby": hint ? `${id}-hint` : undefined,
    ...rest,
  };
  return (
    <div class="field">
      <label for={id}>{label}</label>
      {choices ? (
        <select {...shared}>
          {choices.map(([value, text]) => (
            <option value={value}>{text}</option>
          ))}
        </select>
      ) : rows ? (
        <textarea {...shared} rows={rows} spellcheck={false} />
      ) : (
        <input {...shared} type={type as "text"} spellcheck={false} />
      )}
      {hint && <small id={`${id}-hint`}>{hint}</small>}
    </div>
  );
}

type CheckProps = { name: string; label: string; value?: string; initial?: boolean; disabled?: boolean };

export const Check = ({ label, initial, ...rest }: CheckProps) => (
  <label class="check">
    <input type="checkbox" value="true" defaultChecked={initial} {...rest} /> {label}
  </label>
);

export type FormProps = {
  submit: string;
  /** Does it, and may return a sentence that says what was done. */
  run: (values: Values) => Promise<string | void> | void;
  /** The name that must be typed first, because the step cannot be undone. */
  confirm?: string;
  children?: Children;
};

export function Form({ submit, run, confirm, close, children }: FormProps & { close?: () => void }) {
  const [error, setError] = useState<Failure | undefined>(undefined);
  const [busy, setBusy] = useState(false);
  const [typed, setTyped] = useState("");
  async function onSubmit(event: Event) {
    event.preventDefault();
    setBusy(true);
    try {
      const done = await run(valuesOf(event.target as HTMLFormElement));
      if (done) announce(done);
      setError(undefined);
      close?.();
      refresh();
    } catch (failure) {
      setError(failure as Failure);
    }
    setBusy(false);
  }
  return (
    <form class="stack" onSubmit={onSubmit}>
      {children}
      {confirm && <Field label={`Type “${confirm}” to confirm`} name="confirm" onValue={setTyped} />}
      <Problem error={error} />
      <div class="row end">
        {close && (
          <button type="button" onClick={close}>
            Close
          </button>
        )}
        <button
          class={confirm ? "primary danger" : "primary"}
          disabled={busy || trimmed(typed) !== trimmed(confirm ?? "")}
        >
          {submit}
        </button>
      </div>
    </form>
  );
}

export function Dialog(props: {
  title: string;
  wide?: boolean;
  onClose: () => void;
  children: (close: () => void) => Children;
}) {
  const dialog = useRef<HTMLDialogElement>(null);
  useLayoutEffect(() => dialog.current!.showModal(), []);
  return (
    <dialog ref={dialog} class={props.wide ? "wide" : ""} aria-label={props.title} onClose={props.onClose}>
      <h2>{props.title}</h2>
      {props.children(() => dialog.current?.close())}
    </dialog>
  );
}

type OpenerProps = { label: string; title?: string; needs?: keyof Rights; onOpen?: () => void };

/** A button that opens a dialog. A read-only console has none, nor has a user who lacks the right that it needs. */
export function Opener(props: OpenerProps & { look: string; children: (close: () => void) => Children }) {
  const { label, title = label, needs } = props;
  const [open, setOpen] = useState(false);
  const rights = useContext(RightsContext);
  if (useContext(SessionContext).readOnly || (needs && rights?.[needs] === false)) return null;
  function onClick() {
    props.onOpen?.();
    setOpen(true);
  }
  return (
    <>
      <button class={props.look} onClick={onClick}>
        {label}
      </button>
      {open && (
        <Dialog title={title} onClose={() => setOpen(false)}>
          {props.children}
        </Dialog>
      )}
    </>
  );
}

type ActionProps = Omit<FormProps, "submit"> & OpenerProps & { submit?: string; primary?: boolean };

/** A button that opens a form. */
export const Action = ({ label, title, submit = label, primary, needs, onOpen, ...form }: ActionProps) => (
  <Opener
    label={label}
    title={title}
    needs={needs}
    onOpen={onOpen}
    look={primary ? "primary" : form.confirm ? "danger" : ""}
  >
    {(close) => <Form {...form} submit={submit} close={close} />}
  </Opener>
);
