using System.Reflection;

namespace FastLog.Metadata.Images;

/// <summary>
/// Which build of FastLog a node runs. A node registers it as the name of a feature, because every controller stores
/// those, Kafka's too. So it is known while the node is down, and goes when other software takes the node's place.
/// </summary>
public static class NodeVersion
{
    private const string FeaturePrefix = "fastlog.build.";

    /// <summary>The release of this process, such as <c>1.2.0</c>.</summary>
    public static string Release { get; } =
        typeof(NodeVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion
        ?? "unknown";

    /// <summary>The commit of the executable; empty in other programs, and after a build without git.</summary>
    public static string Commit { get; } = AppContext.GetData("FastLog.Commit") is string and ['g', .. var id]
        ? id
        : "";

    /// <summary>Both together, such as <c>1.2.0+1a2b3c4d</c>.</summary>
    public static string Own { get; } = Commit.Length == 0 ? Release : $"{Release}+{Commit}";

    /// <summary>What this node announces when it registers. No cluster has a level of it.</summary>
    public static SupportedFeature Feature { get; } = new(FeaturePrefix + Own, 0, 1);

    /// <summary>The versions of the registered nodes that have announced one.</summary>
    public static IEnumerable<(int NodeId, string Version)> AllIn(MetadataImage image) =>
        // Brokers first: a node keeps its registration as a controller after it has given up that role.
        image.Brokers.ToArray().Select(broker => (broker.Id, broker.Features))
            .Concat(image.Controllers.Select(controller => (controller.Id, controller.Features)))
            .DistinctBy(node => node.Id)
            .SelectMany(node => node.Features
                .Where(feature => feature.Name.StartsWith(FeaturePrefix, StringComparison.Ordinal))
                .Take(1)
                .Select(feature => (node.Id, feature.Name[FeaturePrefix.Length..])));
}
