using System.Reflection;

namespace FastLog.Packages.Tests.Released;

/// <summary>
/// A program that uses the packages of the manual goes on compiling with the next version.
/// <para>Members.txt lists their types and the types that they expose, as of the last release. The tests write today's
/// list beside their assembly, and a release takes it over.</para>
/// </summary>
public sealed class ReleasedMembersTests
{
    private const string ListName = "Members.txt";

    // The packages for S3 and Azure are only referenced. A program calls nothing in them.
    private static readonly string[] Documented =
    [
        "FastLog.Client", "FastLog.Client.Hosting", "FastLog.Client.Schemas", "FastLog.Embedded",
        "FastLog.Embedded.Registry", "FastLog.Aspire",
    ];

    private static readonly HashSet<(string Type, string Member)> Released =
    [
        .. PublicMembers.Parse(
            File.ReadLines(Path.Combine(PackageFeed.Checkout, "tests/FastLog.Packages.Tests/Released", ListName))),
    ];

    private static readonly HashSet<(string Type, string Member)> Current = ReadCurrent();

    [Fact]
    public void The_documented_packages_have_all_that_they_released()
    {
        Assert.NotEmpty(Released);
        AssertNone("gone or changed", Released.Except(Current));
    }

    [Fact]
    public void A_released_type_has_no_new_abstract_member() => AssertNone(
        "new, and break the types that users derived",
        Current.Except(Released)
            .Where(line => line.Member.Contains("abstract ") && Released.Contains((line.Type, ""))));

    // Unlike Assert.Empty, it shows them whole.
    private static void AssertNone(string what, IEnumerable<(string Type, string Member)> found)
    {
        var lines = found.Select(line => $"{line.Type} {line.Member}").ToList();
        Assert.False(lines.Count > 0, $"These are {what}:\n{string.Join('\n', lines)}");
    }

    private static HashSet<(string Type, string Member)> ReadCurrent()
    {
        var lines = PublicMembers.Of(Documented.Select(Assembly.Load)).ToList();
        File.WriteAllLines(Path.Combine(AppContext.BaseDirectory, ListName), lines);
        return [.. PublicMembers.Parse(lines)];
    }
}
