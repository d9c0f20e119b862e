using System.Reflection;

namespace FastLog.Packages.Tests.Released;

/// <summary>
/// Whoever uses a package goes on compiling and running with the next version: what was released stays.
/// <para>The folder Members has one list for each package, as of the last release. The tests write today's lists to a
/// folder of that name beside their assembly, and a release takes them over.</para>
/// </summary>
public sealed class ReleasedMembersTests
{
    private static readonly string Folder =
        Path.Combine(PackageFeed.Checkout, "tests/FastLog.Packages.Tests/Released/Members");

    private static readonly List<Package> Packages =
    [
        .. from folder in Directory.GetDirectories(Path.Combine(PackageFeed.Checkout, "src"))
           from project in Directory.GetFiles(folder, "*.csproj")
           let text = File.ReadAllText(project)
           where !text.Contains("<IsPackable>false") && !text.Contains("<PackAsTool>")
           select Read(Path.GetFileName(folder), isForUsers: text.Contains("<Description>")),
    ];

    [Fact]
    public void No_released_package_is_gone()
    {
        var released = Directory.GetFiles(Folder).Select(path => Path.GetFileNameWithoutExtension(path)).ToList();

        Assert.NotEmpty(released);
        Assert.Empty(released.Except(Packages.Select(package => package.Name)));
    }

    [Fact]
    public void Every_package_has_or_forwards_all_that_it_released() =>
        AssertNone("gone or changed", package => package.Released.Except(package.Current));

    // The generator makes messages and their fields public.
    [Fact]
    public void An_inner_package_has_no_new_public_member() =>
        AssertNone("new, and must be internal", package => package.Added.Where(line =>
            !package.IsForUsers && !line.Type.Contains(" FastLog.Protocol.Messages.")));

    [Fact]
    public void A_released_type_has_no_new_abstract_member() =>
        AssertNone("new, and break the types that users derived", package => package.Added.Where(line =>
            line.Member.Contains("abstract ") && package.Released.Contains((line.Type, ""))));

    // Unlike Assert.Empty, it shows them whole.
    private static void AssertNone(string what, Func<Package, IEnumerable<(string Type, string Member)>> find)
    {
        var lines = Packages.SelectMany(find, (package, line) => $"[{package.Name}] {line.Type} {line.Member}");
        Assert.False(lines.Any(), $"These are {what}:\n{string.Join('\n', lines)}");
    }

    // A new package cannot be loaded, and fails the tests, until this project references it.
    private static Package Read(string name, bool isForUsers)
    {
        var current = PublicMembers.Of(Assembly.Load(name)).ToList();
        var output = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, "Members"));
        File.WriteAllLines(Path.Combine(output.FullName, $"{name}.txt"), current);

        var released = Directory.GetFiles(Folder, $"{name}.txt").SelectMany(File.ReadLines);
        return new Package(name, isForUsers, [.. PublicMembers.Parse(released)], [.. PublicMembers.Parse(current)]);
    }

    private sealed record Package(
        string Name,
        bool IsForUsers,
        HashSet<(string Type, string Member)> Released,
        HashSet<(string Type, string Member)> Current)
    {
        public IEnumerable<(string Type, string Member)> Added => Current.Except(Released);
    }
}
