// What somebody does on the page, by the words that are on it.
import { test as base, expect } from "@playwright/test";
import { readFileSync } from "node:fs";
import { artifacts } from "./brokers.js";

const axeSource = readFileSync(`${import.meta.dirname}/node_modules/axe-core/axe.min.js`, "utf8");

const looks = [
  ["dark", "dark", { width: 1280, height: 800 }],
  ["phone", "light", { width: 390, height: 800 }],
  ["light", "light", { width: 1440, height: 900 }],
];

/** Runs in the page. Only serious and critical faults count, so rules that cannot find one do not run. */
async function findFaults() {
  const { axe } = window;
  const isMild = ({ impact }) => ["minor", "moderate"].includes(impact);
  const rules = Object.fromEntries(axe._audit.rules.filter(isMild).map(({ id }) => [id, { enabled: false }]));
  const { violations } = await axe.run({ rules, resultTypes: ["violations"], selectors: false });
  return violations.map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`);
}

class User {
  constructor(page) {
    this.page = page;
    this.dialog = page.getByRole("dialog");
  }

  rows(table) {
    return this.page.locator(`table[aria-label="${table}"] > tbody > tr`);
  }

  sees(text) {
    return expect(this.page.locator("body")).toContainText(text);
  }

  click(name, within = this.page) {
    const named = { name, exact: true };
    return within.getByRole("button", named).or(within.getByRole("link", named)).first().click();
  }

  async fill(fields, within = this.page) {
    for (const [label, value] of Object.entries(fields)) {
      const field = within.getByLabel(label === "confirm" ? /to confirm/ : label, { exact: true });
      if (value === true) await field.check();
      else if (await field.evaluate((element) => element.tagName === "SELECT")) await field.selectOption(value);
      else await field.fill(`${value}`);
    }
  }

  async submit(fields = {}) {
    await this.fill(fields, this.dialog.last());
    await this.dialog.locator("button.primary").click();
  }

  /** Opens a dialog, fills it in, and waits until it has done its work. */
  async act(name, fields, within) {
    await this.click(name, within);
    await this.submit(fields);
    await expect(this.dialog).toHaveText([]);
  }

  /** Shows the page in both themes and at a phone's width, which it must fit; axe judges both themes. */
  async inspect(name) {
    const { page } = this;
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axeSource);
    for (const [look, colorScheme, size] of looks) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize(size);
      await expect
        .poll(() => page.evaluate(() => document.documentElement.scrollWidth))
        .toBeLessThanOrEqual(size.width);
      if (look !== "light") {
        expect(await page.evaluate(findFaults), `${name}, ${look}`).toEqual([]);
      }
      if (process.env.FASTLOG_TEST_SCREENSHOTS) {
        await page.screenshot({ path: `${artifacts}/console-screenshots/${name}-${look}.png` });
      }
    }
    // The page may react to its new size as late as the next frame.
    await page.evaluate(() => new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn))));
    const clipped = () =>
      [...document.querySelectorAll(".scroll, td")]
        .filter((box) => box.scrollWidth > box.clientWidth + 1)
        .map((box) => box.ariaLabel ?? box.dataset.title);
    expect.soft(await page.evaluate(clipped), `${name}: what is clipped at 1440 px`).toEqual([]);
  }
}

export const test = base.extend({
  user: async ({ page }, use) => {
    const errors = [];
    page.on("pageerror", (error) => errors.push(error.stack));
    page.on("console", (message) => message.text().includes("Content Security Policy") && errors.push(message.text()));
    await use(new User(page));
    expect(errors).toEqual([]);
  },
});
