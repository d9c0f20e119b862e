using FastLog.Broker.Authorization;
using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Cluster.Health;
using FastLog.Network;
using FastLog.Platform;
using FastLog.Protocol;
using FastLog.Protocol.Messages;
using FastLog.Security.Authorization;

namespace FastLog.Broker.Nodes;

/// <summary>
/// What a broker adds to DescribeCluster for those who ask: its connections, its last log lines and its history. Tagged
/// fields carry them, which Kafka and older releases pass over. Anybody may ask DescribeCluster, so these have rights
/// of their own.
/// </summary>
internal sealed class BrokerDetails(ClientService broker)
{
    /// <summary>Adds what the request asks for, or the error that says that the client may not see it.</summary>
    public void AddTo(DescribeClusterResponse response, DescribeClusterRequest request, in RequestContext context)
    {
        var describesBroker = request.IncludeConnections || request.IncludeRackBytes || request.IncludeBacklogs
            || request.IncludeThrottles;
        if ((describesBroker && !Has(context, AclOperation.Describe, response))
            || (request.IncludeLogLines && !Has(context, AclOperation.DescribeConfigs, response))
            || (request.HistoryOfBroker >= 0 && !context.MayBeNode() && !Has(context, AclOperation.Describe, response)))
        {
            return;
        }

        foreach (var connection in request.IncludeConnections ? broker.Listener.Sockets.Connections : [])
        {
            Describe(connection, response.Connections.Add());
        }

        foreach (var line in request.IncludeLogLines ? broker.Loggers.Recent?.ToArray() ?? [] : [])
        {
            response.LogLines.Add(line);
        }

        foreach (var directory in request.IncludeLogLines ? broker.Node.LogDirectories : [])
        {
            response.DiskLimitLines.AddRange(
                directory.Disk.Device.DescribeLimitNotes().Prepend($"# {directory.DirectoryPath}"));
        }

        if (request.HistoryOfBroker >= 0)
        {
            var (traffic, disks) = broker.History.Of(request.HistoryOfBroker);
            response.Traffic.AddRange(traffic.Where(point => point.AtMs > request.HistoryAfterMs));
            response.Disks.AddRange(disks.AsSpan());
        }

        if (request.IncludeRackBytes)
        {
            broker.Racks?.AddTo(response);
        }

        if (request.IncludeBacklogs)
        {
            response.Backlogs.AddRange(BacklogCheck.Describe(broker.Node));
        }

        foreach (var throttle in request.IncludeThrottles ? Throttle.FindHolding(broker.Node) : [])
        {
            var entry = response.Throttles.Add();
            (entry.Key, entry.BytesPerSecond, entry.Work) = (throttle.Key, throttle.BytesPerSecond, throttle.Work);
        }

        if (request.IncludeContact)
        {
            AddContact(response, context);
        }

        if (request.ActivityOfGroup is { } groupId)
        {
            AddActivity(response, groupId, context);
        }
    }

    /// <summary>Adds what has to be waited for: capacity, usage, trouble, and the lag of groups.</summary>
    public async ValueTask<DescribeClusterResponse> AddMeasuredAsync(
        DescribeClusterResponse response, DescribeClusterRequest request, RequestContext context)
    {
        if (request.CapacityWindowMs is > 0 and var windowMs && Has(context, AclOperation.Describe, response))
        {
            response.Capacity.Add(await broker.Capacity.DescribeAsync(context, windowMs).ConfigureAwait(false));
        }

        if (request.UsageWindowMs > 0)
        {
            // A socket's thread has no time to walk all meters.
            await NodeEnvironment.Current.Run(() => broker.Usage.AddTo(response, request, context))
                .ConfigureAwait(false);
        }

        if (request.TroubleWindowMs > 0)
        {
            await NodeEnvironment.Current.Run(() => broker.Trouble.AddTo(response, request.TroubleWindowMs, context))
                .ConfigureAwait(false);
        }

        if (LagAnswers.AreAskedBy(request))
        {
            await new LagAnswers(broker, context, response).AddAsync(request).ConfigureAwait(false);
        }

        return response;
    }

    private static bool Has(in RequestContext context, AclOperation operation, DescribeClusterResponse response)
    {
        if (context.Allows(operation, AclResourceType.Cluster, AclBinding.ClusterName))
        {
            return true;
        }

        response.ErrorCode = ErrorCode.ClusterAuthorizationFailed;
        response.ErrorMessage = $"this needs {operation} on the cluster";
        return false;
    }

    // The connection's own loop changes its state meanwhile; each value is one word, so it is read whole.
    private static void Describe(Connection connection, DescribeClusterResponse.OpenConnection entry)
    {
        entry.Listener = connection.ListenerName;
        (entry.Host, entry.Port) = (ClientHost.Of(connection.RemoteEndPoint.Address), connection.RemoteEndPoint.Port);
        entry.AgeMs = (long)connection.Age.TotalMilliseconds;
        (entry.ReceivedBytes, entry.SentBytes) = (connection.BytesReceived, connection.BytesSent);
        if (connection.State is ConnectionState state)
        {
            entry.Principal = connection.HasProved ? state.Principal.ToString() : null;
            (entry.ClientId, entry.RequestsCount) = (state.ClientId, state.RequestsCount);
            (entry.SoftwareName, entry.SoftwareVersion) = (state.SoftwareName, state.SoftwareVersion);
            (entry.SaslMechanism, entry.TlsVersion) = (state.Gate?.Mechanism, connection.TlsVersion);
            state.Usage?.AddRatesTo(entry);
        }
    }

    // Whoever gets metadata may know how old it is.
    private void AddContact(DescribeClusterResponse response, in RequestContext context)
    {
        var (contact, entry) = (NodeContact.Of(broker.Node), response.Contact.Add());
        (entry.NodeId, entry.ControllerId) = (broker.Node.NodeId, contact.ControllerId);
        (entry.ControllerSilenceMs, entry.MayBeReplaced) = (contact.ControllerSilenceMs, contact.MayBeReplaced);
        if (context.OperationsOnCluster() != 0)
        {
            entry.VoterIds.AddRange(contact.VoterIds);
            entry.HeardIds.AddRange(contact.HeardIds);
            entry.MissedIds.AddRange(contact.MissedIds);
        }
    }

    private void AddActivity(DescribeClusterResponse response, string groupId, RequestContext context)
    {
        if (!context.Allows(AclOperation.Describe, AclResourceType.Group, groupId))
        {
            response.ErrorCode = ErrorCode.GroupAuthorizationFailed;
            return;
        }

        var lags = broker.History.LagOf(groupId);
        var seen = lags.Select(at => at.Known.Topics).Distinct().Where(all => all.Split(',').All(MaySee)).ToHashSet();
        foreach (var (atMs, known) in lags.Where(at => seen.Contains(at.Known.Topics)))
        {
            var point = response.Lags.Add();
            (point.AtMs, point.Lag, point.PartitionsCount) = (atMs, known.Lag, known.PartitionsCount);
            point.BehindMs = known.BehindMs ?? -1;
        }

        foreach (var led in broker.Coordinators.Shares.Partitions.All.Where(led => led.Key.GroupId == groupId))
        {
            if (led.Measure() is { } figures && MaySee(figures.Topic))
            {
                var entry = response.Queues.Add();
                (entry.Topic, entry.PartitionIndex) = (figures.Topic, led.Key.Partition);
                (entry.InFlight, entry.DeadLettersWaiting) = (figures.AcquiredCount, figures.ArchivingCount);
                (entry.Accepted, entry.Redelivered) = (figures.Counts.Accepted, figures.Counts.Redelivered);
                entry.Archived = figures.Counts.Archived;
            }
        }

        bool MaySee(string topic) => context.Allows(AclOperation.Describe, AclResourceType.Topic, topic);
    }
}
