namespace FastLog.Configs;

/// <content>Iceberg tables.</content>
public sealed partial record BrokerConfig
{
    /// <summary>The keys below <c>iceberg</c>.</summary>
    public IcebergConfig Iceberg { get; init; } = new();
}
