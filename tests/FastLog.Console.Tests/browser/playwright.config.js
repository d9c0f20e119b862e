import { execSync } from "node:child_process";

export default {
  outputDir: "../../../artifacts/console-tests",
  reporter: "list",
  workers: 1,
  forbidOnly: true,
  // Playwright must report before tools/test-runner takes its silence for a hang.
  globalTimeout: 18 * 60_000,
  timeout: 240_000,
  expect: { timeout: 60_000 },
  use: {
    actionTimeout: 60_000,
    viewport: { width: 1280, height: 800 },
    screenshot: "only-on-failure",
    permissions: ["clipboard-read", "clipboard-write"],
    launchOptions: {
      // The headless shell is the same engine without the browser's own windows, which cost as much as the page.
      executablePath:
        process.env.CHROMIUM ?? execSync("command -v chromium-headless-shell || command -v chromium").toString().trim(),
      args: [
        "--disable-gpu",
        "--disable-quic",
        // No page lives long enough for optimized code to repay its compilation.
        "--js-flags=--no-turbofan --no-maglev",
        "--host-resolver-rules=MAP localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
      ],
    },
  },
};
