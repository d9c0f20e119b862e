using FastLog.Cluster.Failover;
using FastLog.Metadata.Control;

namespace FastLog.Cluster.Health;

/// <summary>What health checks say of a node that has stepped back, lacks keys, or whose work lags.</summary>
public static class AilmentCheck
{
    /// <summary>The check for one ailment.</summary>
    /// <param name="name">Its <see cref="Ailment.Name"/>.</param>
    /// <param name="text">Its <see cref="Ailment.Text"/>.</param>
    public static HealthCheck Of(string name, string text)
    {
        if (name == SigningKeysCheck.Name)
        {
            return SigningKeysCheck.Of(text);
        }

        if (name == SigningKeysCheck.StaleName)
        {
            return SigningKeysCheck.OfStale(text);
        }

        if (name == StoredConfigsCheck.Name)
        {
            return StoredConfigsCheck.Of(text);
        }

        if (name == ClientStateCheck.Name)
        {
            return ClientStateCheck.Of(text);
        }

        if (name == RefusedWritesCheck.Name)
        {
            return RefusedWritesCheck.Of(text);
        }

        if (name == SaturationCheck.Name)
        {
            return SaturationCheck.Of(text);
        }

        if ((Stall.FindAdvice(name) ?? BacklogCheck.FindAdvice(name)) is { } advice)
        {
            return HealthCheck.Warning(name, text, advice);
        }

        var remedy = name == Ailment.NameOf(AilmentKind.FullDisk) ? "Free space on that disk"
            : name == Ailment.NameOf(AilmentKind.SlowDisk) ? "Check that disk and what else uses it"
            : "Check that machine and its network";
        return HealthCheck.Warning(name, text, $"{remedy}. The node rejoins by itself once the fault is gone.");
    }
}
