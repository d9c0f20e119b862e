import type { ComponentChildren as Children } from "preact";
import { useContext, useState } from "preact/hooks";
import { type Paged, SessionContext, useApi } from "../api";
import { count } from "../format";
import { unquoted } from "../pasted";
import { here, type Query, route } from "../route";
import { AclNote, Loaded, Missing } from "./layout";

export type Column<T> = [title: string, cell: (row: T) => Children, kind?: "number" | "wrap" | "rest" | "actions"];

type Look<T> = {
  label: string;
  columns: Column<T>[];
  empty?: Children;
  /** Ties an open dialog to its row while the list changes. */
  keyOf?: (row: T) => string | number;
};

export function Table<T>({ label, columns, rows, empty, keyOf }: Look<T> & { rows: T[] }) {
  if (!rows.length) return <p class="empty">{empty}</p>;
  return (
    <div class="scroll" role="group" aria-label={label} tabIndex={0}>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(([title, , kind]) => (
              <th class={kind}>
                <span>{title}</span>
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((row) => (
            <tr key={keyOf?.(row)}>
              {columns.map(([title, cell, kind]) => (
                <td class={kind} data-title={title}>
                  {cell(row)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

export function PagedTable<T>({ paged, turn, ...look }: Look<T> & { paged: Paged<T>; turn?: (page: number) => void }) {
  const { items, total, page, size } = paged;
  const turnTo = turn ?? ((page: number) => location.assign(here({ page })));
  return (
    <>
      <Table {...look} rows={items} />
      {total > size && (
        <footer>
          <span class="muted">
            {count((page - 1) * size + 1)}–{count(Math.min(total, page * size))} of {count(total)}
          </span>
          <button type="button" disabled={page === 1} onClick={() => turnTo(page - 1)}>
            Previous
          </button>
          <button type="button" disabled={page * size >= total} onClick={() => turnTo(page + 1)}>
            Next
          </button>
        </footer>
      )}
    </>
  );
}

/** Pages through rows that the browser has all of, such as a plan's. */
export function LongTable<T>({ rows, ...look }: Look<T> & { rows: T[] }) {
  const size = 10;
  const [wanted, turn] = useState(1);
  const page = Math.min(wanted, Math.ceil(rows.length / size));
  const items = rows.slice((page - 1) * size, page * size);
  return <PagedTable {...look} paged={{ items, total: rows.length, page, size }} turn={turn} />;
}

/** The lists from which brokers silently leave out what the user may not describe. Others are refused as a whole. */
const filteredByAcls = /^(topics|deleted-topics|groups|subjects|transactions|.+\/(consumers|partitions|topics))$/;

/** A list that the server searches and cuts into pages. */
export function List<T>({
  path,
  query,
  tools,
  periodMs,
  ...look
}: Look<T> & { path: string; query?: Query; tools?: Children; periodMs?: number }) {
  const { search, page } = route().query;
  const wanted = unquoted(search ?? "");
  const answer = useApi<Paged<T>>(path, { ...query, search: wanted, page }, periodMs);
  const isFiltered = useContext(SessionContext).restricted && filteredByAcls.test(path);
  const empty = isFiltered ? `No ${look.label} here that your ACLs let you see.` : look.empty;
  const prompt = `Search ${look.label}`;
  return (
    <section class="card">
      <header>
        <input
          type="search"
          aria-label={prompt}
          placeholder={prompt}
          value={search ?? ""}
          onInput={(event) => location.replace(here({ search: event.currentTarget.value }))}
        />
        <div class="row">{tools}</div>
      </header>
      <Missing title={`Some ${look.label} are not shown.`} reasons={answer.data?.missing ?? []} />
      <Loaded answer={answer}>
        {(paged) => (
          <PagedTable
            {...look}
            paged={paged}
            empty={wanted ? `Nothing matches “${wanted}”. Try a shorter text.` : empty}
          />
        )}
      </Loaded>
      {isFiltered && (wanted || !!answer.data?.total) && (
        <footer>
          <AclNote />
        </footer>
      )}
    </section>
  );
}

/** A choice that lives in the address. */
export const Filter = ({ name, label, options }: { name: string; label: string; options: Record<string, string> }) => (
  <select
    aria-label={label}
    value={route().query[name] ?? ""}
    onChange={(event) => location.replace(here({ [name]: event.currentTarget.value }))}
  >
    {Object.entries(options).map(([value, text]) => (
      <option value={value}>{text}</option>
    ))}
  </select>
);
