using FastLog.Metadata.Images;

namespace FastLog.Cluster.Failover;

/// <summary>The listener on which a pulse is sent.</summary>
internal enum PulseRoute
{
    /// <summary>From broker to broker, where followers fetch.</summary>
    Broker,

    /// <summary>From any node to a voter, where the metadata is fetched.</summary>
    Controller,
}

/// <summary>A node that sends pulses.</summary>
/// <param name="Id">Its node.id.</param>
/// <param name="IsServing">Whether it is a broker that may lead and be in sync.</param>
/// <param name="IsVoter">Whether it votes in the metadata quorum.</param>
internal readonly record struct Member(int Id, bool IsServing, bool IsVoter)
{
    /// <summary>False for a node that is only a controller.</summary>
    public bool IsBroker { get; init; } = true;

    /// <summary>All brokers and voters that have registered as sending pulses, by their ids.</summary>
    public static Member[] FindAll(MetadataImage image, IEnumerable<int> voterIds)
    {
        var voters = image.Controllers
            .Where(controller => controller.Features.Any(feature => feature.Name == FeatureLevels.Pulses.Name))
            .Select(controller => controller.Id)
            .Intersect(voterIds)
            .ToList();
        var brokers = image.Brokers.ToArray().Where(broker => broker.SendsPulses).Select(broker => broker.Id);
        return
        [
            .. brokers.Union(voters).Order()
                .Select(id => new Member(id, image.FindBroker(id) is { IsActive: true }, voters.Contains(id))
                {
                    IsBroker = image.FindBroker(id) is not null,
                }),
        ];
    }
}
