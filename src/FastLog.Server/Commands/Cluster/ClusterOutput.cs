using FastLog.Client;
using FastLog.Server.Commands.Output;

namespace FastLog.Server.Commands;

/// <summary>Prints a cluster: tables for people, JSON for programs.</summary>
internal static class ClusterOutput
{
    public static void Write(
        ClusterDescription cluster,
        IReadOnlyList<BrokerDescription> brokers,
        IReadOnlyDictionary<int, string> versions,
        FeaturesDescription features,
        QuorumDescription quorum,
        bool isJson,
        TextWriter? writer = null) => CommandOutput.Write(
            new ClusterDocument(
                cluster.ClusterId,
                // Brokers name one of themselves as the controller to send changes to.
                quorum.LeaderId >= 0 ? quorum.LeaderId : cluster.ControllerId,
                [
                    .. brokers.Select(broker => new BrokerDocument(
                        broker.NodeId, broker.Endpoint.Host, broker.Endpoint.Port, broker.Rack, broker.IsFenced,
                        broker.IsCordoned)),
                ],
                [
                    .. brokers.Select(broker => broker.NodeId)
                        .Union(quorum.Voters.Concat(quorum.Observers).Select(replica => replica.NodeId)).Order()
                        .Select(id => new NodeDocument(id, versions.GetValueOrDefault(id))),
                ],
                features.FinalizedEpoch,
                [
                    .. features.Features.Select(feature => new FeatureLevels(
                        feature.Name, feature.MinSupportedLevel, feature.MaxSupportedLevel, feature.FinalizedLevel)),
                ],
                QuorumOutput.ToDocument(quorum)),
            isJson,
            WriteForPeople,
            writer);

    private static void WriteForPeople(ClusterDocument cluster, TextWriter writer)
    {
        writer.WriteLine($"Cluster {cluster.ClusterId ?? "of an unknown id"}   controller {cluster.ControllerId}");
        writer.WriteLine();
        if (cluster.Brokers.Count > 0)
        {
            WriteBrokers(cluster.Brokers, writer);
            writer.WriteLine();
        }

        WriteVersions(cluster.Nodes, writer);
        writer.WriteLine();
        var features = new TextTable().Text("FEATURE").Text("SUPPORTED").Number("FINALIZED");
        foreach (var feature in cluster.Features)
        {
            var range = feature.MinSupported is null ? null : $"{feature.MinSupported}-{feature.MaxSupported}";
            features.Row(feature.Name, range, feature.Finalized);
        }

        features.WriteTo(writer);
        writer.WriteLine();
        QuorumOutput.WriteForPeople(cluster.Quorum, writer);
    }

    private static void WriteBrokers(IEnumerable<BrokerDocument> brokers, TextWriter writer)
    {
        var table = new TextTable().Number("BROKER").Text("ENDPOINT").Text("RACK").Text("STATE");
        foreach (var broker in brokers)
        {
            var state = (broker.Fenced ? "down" : "running") + (broker.Cordoned ? ", cordoned" : "");
            table.Row(broker.Id, $"{broker.Host}:{broker.Port}", broker.Rack, state);
        }

        table.WriteTo(writer);
    }

    private static void WriteVersions(IEnumerable<NodeDocument> nodes, TextWriter writer)
    {
        var table = new TextTable().Text("VERSION").Text("NODES");
        foreach (var ids in nodes.GroupBy(node => node.Version, node => node.Id))
        {
            table.Row(ids.Key ?? "unknown", string.Join(',', ids));
        }

        table.WriteTo(writer);
    }

    internal sealed record ClusterDocument(
        string? ClusterId,
        int ControllerId,
        IReadOnlyList<BrokerDocument> Brokers,
        IReadOnlyList<NodeDocument> Nodes,
        long FeaturesEpoch,
        IReadOnlyList<FeatureLevels> Features,
        QuorumDocument Quorum);

    internal sealed record BrokerDocument(int Id, string Host, int Port, string? Rack, bool Fenced, bool Cordoned);

    internal sealed record NodeDocument(int Id, string? Version);

    internal sealed record FeatureLevels(string Name, short? MinSupported, short? MaxSupported, short Finalized);
}
