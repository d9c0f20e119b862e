using FastLog.Broker.Authentication;
using FastLog.Broker.Authorization;
using FastLog.Broker.Configs;
using FastLog.Broker.Loggers;
using FastLog.Cluster;

namespace FastLog.Broker.Listeners;

/// <summary>What handlers may use on any node, whether it is asked as a broker or as a controller.</summary>
public abstract class NodeService(
    ClusterNode node, IBrokerView view, Authorizer? authorizer, LoggerConfigs loggers, Logins logins, TimeProvider time)
{
    /// <summary>This node.</summary>
    public ClusterNode Node => node;

    /// <summary>The same, for handlers that only read its metadata.</summary>
    public IBrokerView View => view;

    /// <summary>Whether ACLs have an effect.</summary>
    public bool HasAuthorizer => authorizer is not null;

    /// <summary>The loggers of this process.</summary>
    public LoggerConfigs Loggers => loggers;

    /// <summary>How clients log in.</summary>
    public Logins Logins => logins;

    /// <summary>The clock.</summary>
    public TimeProvider Time => time;

    /// <summary>Judges changes of this node's configuration before the controller stores them.</summary>
    public abstract BrokerConfigGate Configs { get; }
}
