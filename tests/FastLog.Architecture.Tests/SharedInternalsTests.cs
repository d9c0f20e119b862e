using System.Text.RegularExpressions;
using FastLog.Architecture.Tests.Compiled;
using Mono.Cecil;

namespace FastLog.Architecture.Tests;

/// <summary>
/// InternalsVisibleTo opens all of a project. Its Internals.txt says which parts the others may use, in lines such as
/// <c>LogDirectory.Disk: Broker Raft</c>. A type's line includes its public members.
/// </summary>
[Collection(nameof(Product))]
public sealed class SharedInternalsTests
{
    private const string ListName = "Internals.txt";

    // It may only fall. A cap on the entries would reward sharing whole types in place of single members.
    private const int FriendsMax = 74;

    private static readonly ILookup<Grant, string> Users = (
        from user in Product.Projects
        from use in user.Uses
        where use.TargetType.Module != user.Module && IsInternal(use.Target)
        let owner = Product.Projects.Single(project => project.Module == use.TargetType.Module)
        select (Grant: new Grant(owner.Name, NameOf(use.Target), user.Name), use.User.Name))
        .Distinct().ToLookup(use => use.Grant, use => use.Name);

    private static readonly HashSet<Grant> Granted = [.. Product.Projects.SelectMany(ReadGrants)];

    [Fact]
    public void A_project_uses_only_the_internals_that_are_shared_with_it() => Findings.AssertNone(
        from users in Users
        where !Granted.Contains(users.Key)
        select $"src/{users.Key.Owner}/{ListName} does not share {users.Key.Name} with {users.Key.User}, "
            + $"which uses it in {string.Join(", ", users)}.");

    [Fact]
    public void Nothing_is_shared_without_need() => Findings.AssertNone(
        from grant in Granted
        where !Users.Contains(grant)
        select $"src/{grant.Owner}/{ListName} shares {grant.Name} with {grant.User}, which does not use it.");

    [Fact]
    public void No_project_sees_internals_without_need() => Findings.AssertNone(
        from owner in Product.Projects
        from user in Product.Projects
        where owner.Friends.Contains(user.Module.Assembly.Name.Name)
        where !Granted.Any(grant => grant.Owner == owner.Name && grant.User == user.Name)
        select $"{owner.Name} shares nothing with {user.Name}: remove its InternalsVisibleTo.");

    [Fact]
    public void The_count_of_projects_that_share_internals_only_falls()
    {
        var assemblies = Product.Projects.Select(project => project.Module.Assembly.Name.Name).ToHashSet();

        var count = Product.Projects.Sum(owner => owner.Friends.Count(assemblies.Contains));

        Assert.True(count <= FriendsMax, $"There are {count} InternalsVisibleTo within src, and {FriendsMax} may be.");
        Assert.True(count == FriendsMax, $"There are only {count} InternalsVisibleTo now: lower {nameof(FriendsMax)}.");
    }

    private static IEnumerable<Grant> ReadGrants(CompiledProject owner) =>
        from line in Directory.GetFiles(owner.Folder, ListName).SelectMany(File.ReadLines)
        let words = line.Split('#')[0].Split([':', ' '], StringSplitOptions.RemoveEmptyEntries)
        from user in words.Skip(1)
        select new Grant(owner.Name, words[0], $"FastLog.{user}");

    private static bool IsInternal(IMemberDefinition member) => member
        is TypeDefinition { IsPublic: false, IsNestedPublic: false, IsNestedFamily: false }
        or MethodDefinition { IsPublic: false, IsFamily: false }
        or FieldDefinition { IsPublic: false, IsFamily: false };

    // Permission to read a property is no permission to set it.
    private static string NameOf(IMemberDefinition member)
    {
        var name = Regex.Replace(member.Name, @"^(get|add|remove)_|`\d+$", "").Replace(".ctor", "new");
        name = Regex.Replace(name, "^set_(.+)", "$1.set");
        return member.DeclaringType is { } outer ? $"{NameOf(outer)}.{name}" : name;
    }

    private sealed record Grant(string Owner, string Name, string User);
}
