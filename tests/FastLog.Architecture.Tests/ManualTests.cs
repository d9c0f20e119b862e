using System.Text.RegularExpressions;

namespace FastLog.Architecture.Tests;

public sealed class ManualTests
{
    private static readonly IReadOnlyList<string> Pages = Repository.Files("docs", "*.md");

    [Fact]
    public void Every_link_leads_to_a_file_and_its_heading()
    {
        string[] folders = ["docs", "src", "tests", "tools"];
        var links = folders.SelectMany(folder => Repository.Files(folder, "*.md"))
            .Concat(Directory.GetFiles(Repository.Root, "*.md"))
            .SelectMany(page => LinksOf(page).Select(target => (page, target)))
            .ToList();
        var broken = links.Where(link => !Exists(link.page, link.target))
            .Select(link => $"{Repository.Relative(link.page)}: {link.target}").ToList();

        Assert.NotEmpty(links);
        Assert.True(broken.Count == 0, string.Join('\n', broken));
    }

    [Fact]
    public void The_readme_links_to_every_page() =>
        Assert.Empty(Pages.Select(Repository.Relative).Except(Find(Read("README.md"), @"\]\((docs/[^)#]+)")));

    [Fact]
    public void Every_alert_names_the_runbook_that_the_manual_gives_it()
    {
        var (alerts, manual) = (Read("tools/prometheus/alerts.yml"), Read("docs/monitoring.md"));
        var runbooks = Find(alerts, @"runbook: (\S+)");

        Assert.NotEmpty(runbooks);
        Assert.Equal(
            Find(alerts, @"- alert: (\w+)").Select(name => Assert.Single(Find(manual, $@"\| `{name}` .*\]\((.+)\)"))),
            runbooks);
    }

    private static string[] LinksOf(string page) =>
        Find(Regex.Replace(ProseOf(page), "`[^`]*`", ""), @"\]\(([^):\s]+)\)");

    private static bool Exists(string page, string target)
    {
        var parts = target.Split('#');
        var path = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        return Path.Exists(path)
            && (parts.Length == 1 || Find(ProseOf(path), "(?m)^#+ (.+)$").Select(AnchorOf).Contains(parts[1]));
    }

    private static string AnchorOf(string heading) =>
        Regex.Replace(heading, @"[^\w -]", "").Replace(' ', '-').ToLowerInvariant();

    // Code can look like a link or a heading.
    private static string ProseOf(string path) => Regex.Replace(File.ReadAllText(path), "(?s)```.*?```", "");

    private static string Read(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));

    private static string[] Find(string text, string pattern) =>
        [.. Regex.Matches(text, pattern).Select(match => match.Groups[1].Value)];
}
