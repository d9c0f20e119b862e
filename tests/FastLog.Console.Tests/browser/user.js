// What somebody does on the page, by the words that are on it.
import { test as base, expect } from "@playwright/test";
import axe from "axe-core";
import { artifacts } from "./brokers.js";

const looks = [
  ["dark", "dark", { width: 1280, height: 800 }],
  ["phone", "light", { width: 390, height: 800 }],
  ["light", "light", { width: 1440, height: 900 }],
];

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
    if (!(await page.evaluate(() => "axe" in window))) await page.evaluate(axe.source);
    for (const [look, colorScheme, size] of looks) {
      await page.emulateMedia({ colorScheme });
      await page.setViewportSize(size);
      await expect
        .poll(() => page.evaluate(() => document.documentElement.scrollWidth))
        .toBeLessThanOrEqual(size.width);
      if (look !== "light") {
        const faults = await page.evaluate(async () =>
          (await window.axe.run({ resultTypes: ["violations"] })).violations
            .filter(({ impact }) => ["serious", "critical"].includes(impact))
            .map(({ id, nodes }) => `${id}: ${nodes[0].html} ${nodes[0].failureSummary}`),
        );
        expect(faults, `${name}, ${look}`).toEqual([]);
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
