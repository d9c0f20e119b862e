using FastLog.Architecture.Tests.Compiled;

namespace FastLog.Architecture.Tests;

/// <summary>
/// Types that all lead to each other can only be understood together, so such a cycle stays small. Nested types and
/// lambdas count as the type around them.
/// </summary>
[Collection(nameof(Product))]
public sealed class CycleTests
{
    [Theory]
    [InlineData("FastLog.Replication", 12)]
    [InlineData("FastLog.Storage", 16)]
    public void The_largest_cycle_is_small(string project, int typesMax)
    {
        var cycle = LargestCycle(
            Product.Project(project).Uses.Select(use => (use.User.FullName, use.TargetType.FullName)));

        var text = $"{cycle.Count} types form a cycle: {string.Join(' ', cycle)}";
        TestContext.Current.TestOutputHelper?.WriteLine(text);
        Assert.True(cycle.Count <= typesMax, text);
    }

    [Fact]
    public void A_cycle_has_neither_its_users_nor_what_it_uses() => Assert.Equal(
        ["b", "c", "d"],
        LargestCycle([("a", "b"), ("b", "c"), ("c", "d"), ("d", "b"), ("d", "e"), ("e", "f"), ("f", "e")]));

    private static List<string> LargestCycle(IEnumerable<(string From, string To)> arrows)
    {
        var next = arrows.Distinct().ToLookup(arrow => arrow.From, arrow => arrow.To);
        var reached = next.ToDictionary(type => type.Key, type => ReachedFrom(type.Key, next));
        return reached.Keys
            .Select(type => reached[type].Where(other => reached.GetValueOrDefault(other)?.Contains(type) == true))
            .Select(cycle => cycle.Order().ToList())
            .MaxBy(cycle => cycle.Count)!;
    }

    private static HashSet<string> ReachedFrom(string start, ILookup<string, string> next)
    {
        var reached = new HashSet<string>();
        var open = new Stack<string>([start]);
        while (open.TryPop(out var type))
        {
            foreach (var found in next[type].Where(reached.Add))
            {
                open.Push(found);
            }
        }

        return reached;
    }
}
