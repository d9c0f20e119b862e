namespace FastLog.Configs.Tests;

public sealed class KeyReferenceTests
{
    private readonly string _page = KeyReference.Write();

    [Fact]
    public void The_manual_has_the_page_that_the_catalogue_gives()
    {
        var path = Checkout.PathOf("docs/keys.md");
        if (Environment.GetEnvironmentVariable("FASTLOG_WRITE_KEYS") == "1")
        {
            File.WriteAllText(path, _page);
        }

        Assert.True(
            _page == File.ReadAllText(path),
            "docs/keys.md is outdated. Write it again: FASTLOG_WRITE_KEYS=1 tools/test.sh --quick Configs");
    }

    [Fact]
    public void Every_key_of_a_node_has_one_line() => Assert.Equal(
        BrokerConfigDefinitions.All.Select(key => key.Name).Order(StringComparer.Ordinal),
        _page.Split("## Node keys")[1].Split(["\n| `", "\n`"], StringSplitOptions.None).Skip(1)
            .Select(line => line.Split('`')[0]).Order(StringComparer.Ordinal));
}
