using FastLog.Client;
using FastLog.Protocol;
using FastLog.Server.Commands.Output;
using FastLog.Server.Commands.Top;

namespace FastLog.Server.Commands.Clients;

/// <summary>A broker whose connections are not in the list.</summary>
internal sealed record UnlistedBroker(int BrokerId, string Reason);

/// <summary>The connections of a cluster's brokers, those with the most traffic now first.</summary>
internal sealed record ClientList(
    IReadOnlyList<ConnectionDescription> Connections, IReadOnlyList<UnlistedBroker> Unlisted)
{
    /// <summary>Asks the brokers with these ids, or all that are not fenced. One that does not answer leaves the others
    /// in the list.</summary>
    /// <exception cref="KafkaException">No broker can be reached, or the user may not describe the cluster.</exception>
    public static async Task<ClientList> ReadAsync(
        AdminClient admin, IReadOnlyList<int> brokerIds, CancellationToken cancellationToken)
    {
        var cluster = await admin.DescribeClusterAsync(cancellationToken).ConfigureAwait(false);
        var running = cluster.Brokers.Select(broker => broker.NodeId).ToList();
        var answers = await Task.WhenAll((brokerIds.Count > 0 ? brokerIds.Distinct() : running).Select(AskAsync))
            .ConfigureAwait(false);
        return new ClientList(
            [
                .. answers.SelectMany(answer => answer.Connections)
                    .OrderByDescending(open => open.ReceivedBytesPerSecond + open.SentBytesPerSecond)
                    .ThenByDescending(open => open.ReceivedBytes + open.SentBytes),
            ],
            [.. answers.SelectMany(answer => answer.Unlisted)]);

        async Task<ClientList> AskAsync(int id)
        {
            try
            {
                return running.Contains(id)
                    ? new(await admin.ListConnectionsAsync(id, cancellationToken).ConfigureAwait(false), [])
                    : new([], [new(id, $"broker {id} is unknown or down")]);
            }
            catch (KafkaException e) when (e.ErrorCode != ErrorCode.ClusterAuthorizationFailed)
            {
                return new([], [new(id, e.Message)]);
            }
        }
    }

    /// <summary>Prints it.</summary>
    public void Write(bool isJson, TextWriter? writer = null) => CommandOutput.Write(this, isJson, WriteTable, writer);

    private static void WriteTable(ClientList list, TextWriter writer)
    {
        var table = new TextTable().Number("BROKER").Text("LISTENER").Text("ADDRESS").Text("USER").Text("CLIENT-ID")
            .Text("SOFTWARE").Text("VERSION").Number("AGE").Number("REQUESTS").Number("RECEIVED").Number("SENT")
            .Number("REQUESTS/S").Number("RECEIVED/S").Number("SENT/S").Text("SASL").Text("TLS")
            .Number("ERRORS").Text("LAST-ERROR");
        foreach (var open in list.Connections)
        {
            table.Row(
                open.BrokerId, open.Listener, new BrokerEndpoint(open.Host, open.Port), open.Principal, open.ClientId,
                open.SoftwareName, open.SoftwareVersion, Age.Show(open.AgeMs), open.RequestsCount,
                ByteSize.Show(open.ReceivedBytes), ByteSize.Show(open.SentBytes),
                TopOutput.Count(open.RequestsPerSecond), TopOutput.Bytes(open.ReceivedBytesPerSecond),
                TopOutput.Bytes(open.SentBytesPerSecond), open.SaslMechanism, open.TlsVersion, open.ErrorsCount,
                open.LastError);
        }

        table.WriteTo(writer);
    }
}
