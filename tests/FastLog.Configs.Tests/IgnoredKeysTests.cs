using System.Text.RegularExpressions;

namespace FastLog.Configs.Tests;

/// <summary>The manual's table of ignored keys has all of them, and no others.</summary>
public sealed class IgnoredKeysTests
{
    private static readonly string[] Listed = ReadTable();

    [Fact]
    public void Every_key_that_is_accepted_without_effect_is_listed()
    {
        var missing = BrokerConfigDefinitions.All
            .Where(key => key is { InUse: false, WithoutProtection: null } && !IsListed(key.Name))
            .Select(key => key.Name).ToList();

        Assert.True(missing.Count == 0, $"docs/configuration.md lacks:\n{string.Join('\n', missing)}");
    }

    [Fact]
    public void No_key_that_has_an_effect_is_listed() =>
        Assert.Empty(BrokerConfigDefinitions.All.Where(key => key.InUse && IsListed(key.Name)).Select(key => key.Name));

    [Fact]
    public void Every_entry_names_keys_that_are_accepted() =>
        Assert.DoesNotContain(Listed, entry =>
            !BrokerConfigDefinitions.HasKnownPrefix(entry)
            && !BrokerConfigDefinitions.All.Any(key => Matches(entry, key.Name)));

    private static bool IsListed(string name) => Listed.Any(entry => Matches(entry, name));

    private static bool Matches(string entry, string name) =>
        entry.EndsWith('*') ? name.StartsWith(entry[..^1], StringComparison.Ordinal) : entry == name;

    private static string[] ReadTable()
    {
        return
        [
            .. File.ReadLines(Checkout.PathOf("docs/configuration.md"))
                .SkipWhile(line => line != "## Ignored keys").Skip(1)
                .TakeWhile(line => !line.StartsWith('#'))
                .Where(line => line.StartsWith('|'))
                .SelectMany(line => Regex.Matches(line.Split('|')[1], "`([^`]+)`"))
                .Select(match => match.Groups[1].Value),
        ];
    }
}
