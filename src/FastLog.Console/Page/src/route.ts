// The address holds all that a view shows, so that it can be sent to a colleague.
export type Query = Record<string, string | number | boolean | null | undefined>;

export function route() {
  const [path, search] = location.hash.slice(2).split("?");
  const query: Record<string, string | undefined> = Object.fromEntries(new URLSearchParams(search));
  return { path: path || "cluster", query };
}

export function withQuery(path: string, query: Query = {}) {
  const given = Object.entries(query).filter(([, value]) => value != null && value !== "");
  return given.length ? `${path}?${new URLSearchParams(given.map(([key, value]) => [key, `${value}`]))}` : path;
}

export const link = (path: string, query?: Query) => `#/${withQuery(path, query)}`;

export const go = (path: string, query?: Query) => location.assign(link(path, query));

/** The address of this view with other parameters, on its first page. */
export const here = (changes: Query) => link(route().path, { ...route().query, page: null, ...changes });
