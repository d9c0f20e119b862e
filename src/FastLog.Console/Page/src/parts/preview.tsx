// What is confirmed is what was previewed, or nothing.
import type { ComponentChildren as Children } from "preact";
import { useState } from "preact/hooks";
import { type Failure, type Rights, send, usePolled } from "../api";
import type { Query } from "../route";
import { Form, type FormProps, Opener, type Values, valuesOf } from "./forms";
import { Loaded } from "./layout";

/** Sends a change with the name of the preview that is shown. */
export type Confirm = <R>(method: string, path: string, body?: unknown, query?: Query) => Promise<R>;

type Named = { preview: string };
type Props<T> = {
  read: () => Promise<T>;
  children: (shown: T, confirm: Confirm) => Children;
  /** Shown as long as there is no preview. */
  meanwhile?: Children;
};

/** Shows a preview. If the server refuses its confirmation, the new preview takes its place, to be confirmed anew. */
export function Preview<T extends Named>(props: Props<T>) {
  const [refusals, setRefusals] = useState<string[]>([]);
  return (
    <>
      {refusals.length > 0 && (
        <p class="notice warn" role="alert">
          {refusals.at(-1)} Check the new preview.
        </p>
      )}
      <Shown key={refusals.length} {...props} onRefusal={(reason) => setRefusals([...refusals, reason])} />
    </>
  );
}

function Shown<T extends Named>({ read, children, meanwhile, onRefusal }: Props<T> & { onRefusal(why: string): void }) {
  async function readUnlessAsking(_: AbortSignal, last?: T) {
    const next = await read();
    // A preview must not change under the dialog that asks about it.
    return last && document.querySelector("dialog[open]") ? last : next;
  }
  const answer = usePolled("preview", readUnlessAsking, 0);
  const confirm: Confirm = (method, path, body, query) =>
    send<never>(method, path, body, { ...query, preview: answer.data!.preview }).catch((failure: Failure) => {
      if (failure.code === "PREVIEW_CHANGED") onRefusal(failure.message);
      throw failure;
    });
  return (
    <>
      <Loaded answer={answer}>{(shown) => children(shown, confirm)}</Loaded>
      {!answer.data && meanwhile}
    </>
  );
}

/** The values that a form has asked a preview for. Any edit of the form withdraws them. */
export function useAsked(initial?: Values) {
  const [asked, setAsked] = useState(initial && { values: initial, key: 0 });
  const form = {
    onInput: () => setAsked(undefined),
    onSubmit(event: Event) {
      event.preventDefault();
      setAsked({ values: valuesOf(event.target as HTMLFormElement), key: event.timeStamp });
    },
  };
  return [asked, form] as const;
}

type ActionProps<T> = Pick<Props<T>, "read"> & {
  label: string;
  title: string;
  needs?: keyof Rights;
  /** The name that must be typed first, if the step cannot be undone. */
  name?: string;
  run: (shown: T, confirm: Confirm) => ReturnType<FormProps["run"]>;
  children: (shown: T) => Children;
};

/** A button whose dialog holds the preview. */
export function PreviewedAction<T extends Named>({ label, title, needs, name, read, run, children }: ActionProps<T>) {
  return (
    <Opener label={label} title={title} needs={needs} look={name ? "danger" : ""}>
      {(close) => (
        <div class="stack">
          <Preview
            read={read}
            meanwhile={
              <div class="row end">
                <button onClick={close}>Close</button>
              </div>
            }
          >
            {(shown, confirm) => (
              <Form submit={label} confirm={name} close={close} run={() => run(shown, confirm)}>
                {children(shown)}
              </Form>
            )}
          </Preview>
        </div>
      )}
    </Opener>
  );
}
