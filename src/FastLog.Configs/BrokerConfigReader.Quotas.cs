namespace FastLog.Configs;

/// <content>Quotas.</content>
internal sealed partial class BrokerConfigReader
{
    private QuotaConfig Quotas(BrokerListeners listeners) => new()
    {
        WindowsCount = Int("quota.window.num"),
        WindowMs = Int("quota.window.size.seconds") * 1000L,
        ControllerWindowsCount = Int("controller.quota.window.num"),
        ControllerWindowMs = Int("controller.quota.window.size.seconds") * 1000L,
        ConnectionsPerSecondMax = Int("max.connection.creation.rate"),
        ListenerConnectionsPerSecondMax = OwnLimits(listeners, "max.connection.creation.rate"),
        ListenerConnectionsMax = OwnLimits(listeners, "max.connections"),
    };

    // One that is the broker's own limit needs no count of its own.
    private Dictionary<string, int> OwnLimits(BrokerListeners listeners, string name) => (
        from listener in listeners.Opened
        let limit = (int)(long)Definition(name).Parse(_values.GetFor(listener.Name, name)!)
        where limit != Int(name)
        select (listener.Name, limit)).ToDictionary();
}
