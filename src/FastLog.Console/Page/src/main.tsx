import { type ComponentType, render } from "preact";
import { useEffect, useLayoutEffect, useRef, useState } from "preact/hooks";
import { refresh, type Rights, RightsContext, type Session, SessionContext, useApi } from "./api";
import logo from "./logo.svg";
import { Badge, Heading, Loaded } from "./parts/layout";
import { link, route } from "./route";
import "./styles/base.css";
import "./styles/frame.css";
import "./styles/parts.css";
import { Files } from "./views/apply";
import { Broker } from "./views/broker";
import { Capacity } from "./views/capacity";
import { ClientMetrics, Transactions } from "./views/clients";
import { Cluster, Staleness } from "./views/cluster";
import { Events } from "./views/events";
import { Group, Groups } from "./views/groups";
import { History } from "./views/history";
import { Login, logOut, onSessionEnd, restoreView } from "./views/login";
import { Mirror, Mirrors } from "./views/mirrors";
import { Reassignments } from "./views/reassignments";
import { Rules } from "./views/rules";
import { Schemas, Subject } from "./views/schemas";
import { Security } from "./views/security";
import { Top } from "./views/top";
import { Topic, Topics } from "./views/topics";
import { Trouble } from "./views/trouble";
import { Zones } from "./views/zones";

type Section = { title: string; icon: string; All: ComponentType; One?: ComponentType<{ id: string }> };

const sections: Section[] = [
  { title: "Cluster", icon: "M3 4h14v5H3zM3 12h14v5H3zM6 6.5h.1M6 14.5h.1", All: Cluster, One: Broker },
  { title: "Topics", icon: "M3 5h14M3 10h10M3 15h12", All: Topics, One: Topic },
  {
    title: "Groups",
    icon: "M8 3a3 3 0 100 6 3 3 0 000-6M2 17c0-6 12-6 12 0M14 4c2 1 2 3 0 4M16 13q2 1 2 4",
    All: Groups,
    One: Group,
  },
  { title: "Schemas", icon: "M7 3C3 3 6 10 3 10c3 0 0 7 4 7M13 3c4 0 1 7 4 7-3 0 0 7-4 7", All: Schemas, One: Subject },
  { title: "Top", icon: "M4 17V3M10 17V8M16 17v-5", All: Top },
  { title: "Trouble", icon: "M10 3l8 14H2zM10 8v4M10 14.5h.1", All: Trouble },
  { title: "Capacity", icon: "M4 16a8 8 0 1112 0M10 12l3-5", All: Capacity },
  { title: "Zones", icon: "M7 2h6v5H7zM2 13h6v5H2zM12 13h6v5h-6zM9 7l-4 6M11 7l4 6", All: Zones },
  { title: "Reassignments", icon: "M3 6h14l-3-3M17 14H3l3 3", All: Reassignments },
  { title: "Mirrors", icon: "M10 2v16M7 6L2 14h5zM13 6l5 8h-5z", All: Mirrors, One: Mirror },
  { title: "Events", icon: "M10 3a7 7 0 100 14 7 7 0 000-14M10 6v4l3 2", All: Events },
  { title: "History", icon: "M5 2h10v16H5zM8 6h4M8 10h4M8 14h2", All: History },
  { title: "Transactions", icon: "M6 3H3v14h3M14 3h3v14h-3M7 10l2 2 4-4", All: Transactions },
  { title: "Rules", icon: "M10 2l7 3c0 7-2 10-7 13-5-3-7-6-7-13zM7 10l2 2 4-4", All: Rules },
  { title: "Security", icon: "M4 9h12v8H4zM7 9V6a3 3 0 016 0v3", All: Security },
  { title: "Files", icon: "M5 2h7l4 4v12H5zM8 10h5M8 14h5", All: Files },
  { title: "Client metrics", icon: "M2 10h3l3-6 4 12 3-6h3", All: ClientMetrics },
];

const pathOf = (section: Section) => section.title.toLowerCase().replace(" ", "-");

function useEvent(name: string, listener: (event: Event) => void) {
  useLayoutEffect(() => {
    addEventListener(name, listener);
    return () => removeEventListener(name, listener);
  }, []);
}

function setTheme(theme: string) {
  document.documentElement.dataset.theme = localStorage.theme = theme;
  refresh();
}

function Announcement() {
  const [text, setText] = useState("");
  useEvent("announce", (event) => setText((event as CustomEvent).detail));
  useEffect(() => {
    const timer = setTimeout(() => setText(""), 6000);
    return () => clearTimeout(timer);
  }, [text]);
  return <div role="status">{text && <p class="toast">{text}</p>}</div>;
}

function Frame({ session }: { session: Session }) {
  const [, setHash] = useState(location.hash);
  useEvent("hashchange", () => setHash(location.hash));
  useEvent("logged-out", onSessionEnd);
  const { path, query } = route();
  const current = sections.find((section) => pathOf(section) === path);
  const view = `${path}/${query.id}`;
  const rights = useApi<Rights>("rights", {}, 0).data;
  const main = useRef<HTMLElement>(null);
  useLayoutEffect(() => {
    main.current!.focus({ preventScroll: true });
    scrollTo(0, 0);
  }, [view]);
  return (
    <SessionContext.Provider value={session}>
      <div class="frame">
        <aside>
          <a class="brand" href={link("cluster")}>
            <img src={logo} alt="" /> FastLog
          </a>
          <nav aria-label="Sections">
            {sections.map((section) => (
              <a href={link(pathOf(section))} aria-current={section === current && "page"}>
                <svg viewBox="0 0 20 20" aria-hidden="true">
                  <path d={section.icon} />
                </svg>
                {section.title}
              </a>
            ))}
          </nav>
          <div class="row account">
            {session.readOnly && <Badge tone="warn">Read-only</Badge>}
            {session.user && <button onClick={() => logOut(session)}>Log out {session.user}</button>}
            <select
              aria-label="Theme"
              value={localStorage.theme}
              onChange={(event) => setTheme(event.currentTarget.value)}
            >
              <option value="system">Auto theme</option>
              <option value="light">Light</option>
              <option value="dark">Dark</option>
            </select>
            <a href="api">API</a>
          </div>
        </aside>
        <main class="stack" key={view} ref={main} tabIndex={-1}>
          <Staleness />
          <RightsContext.Provider value={rights}>
            {!current ? (
              <Heading title="No such page" about="Choose a section from the menu." />
            ) : current.One && query.id ? (
              <current.One id={query.id} />
            ) : (
              <current.All />
            )}
          </RightsContext.Provider>
        </main>
        <Announcement />
      </div>
    </SessionContext.Provider>
  );
}

function App() {
  const answer = useApi<Session>("session", {}, 0);
  if (answer.data?.token) return <Frame session={answer.data} />;
  return (
    <main class="card stack login">
      <h1 class="brand">
        <img src={logo} alt="" /> FastLog
      </h1>
      <Loaded answer={answer}>{(session) => <Login {...session} />}</Loaded>
    </main>
  );
}

restoreView();
setTheme(localStorage.theme ?? "system");
// Charts are drawn with the colors of the moment.
matchMedia("(prefers-color-scheme: dark)").addEventListener("change", refresh);
const app = document.getElementById("app")!;
app.replaceChildren();
render(<App />, app);
