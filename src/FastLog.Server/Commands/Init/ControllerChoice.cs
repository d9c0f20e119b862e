namespace FastLog.Server.Commands.Init;

/// <summary>Chooses which hosts are controllers.</summary>
internal static class ControllerChoice
{
    /// <summary>How many controllers a new cluster has.</summary>
    /// <exception cref="FormatException">The number that was asked for is even.</exception>
    public static int CountOf(int hostsCount, int? asked) => asked switch
    {
        null => hostsCount >= 5 ? 5 : hostsCount >= 3 ? 3 : 1,
        { } count when count % 2 == 1 => count,
        _ => throw new FormatException(
            $"--controllers {asked}: choose an odd number, such as 3 or 5. One more controller than that tolerates "
            + "no more failures"),
    };

    /// <summary>The controllers among the hosts: the first host of each rack, then the second of each, and so on.
    /// </summary>
    /// <exception cref="FormatException">There are too few hosts.</exception>
    public static HashSet<string> Among(IReadOnlyList<(string Host, string? Rack)> hosts, int count) =>
        count <= hosts.Count
            ? [.. hosts.GroupBy(host => host.Rack).SelectMany(rack => rack.Index()).OrderBy(host => host.Index)
                .Take(count).Select(host => host.Item.Host)]
            : throw new FormatException($"--controllers {count} is more than the {hosts.Count} host(s) that are given");

    /// <summary>Which single failure stops the cluster; null if none does.</summary>
    public static string? FindWeakness(IReadOnlyList<PlannedNode> nodes)
    {
        var controllers = nodes.Where(node => node.IsController).ToList();
        if (controllers.Count < 3)
        {
            return "the cluster stops if a controller fails; three controllers tolerate that";
        }

        var largest = controllers.GroupBy(node => node.Rack).MaxBy(rack => rack.Count())!;
        return largest.Key is not null && 2 * largest.Count() >= controllers.Count
            ? $"rack {largest.Key} has {largest.Count()} of the {controllers.Count} controllers, so the cluster "
                + "stops if that rack fails"
            : null;
    }
}
