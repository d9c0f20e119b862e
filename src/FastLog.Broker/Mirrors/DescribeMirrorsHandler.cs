using FastLog.Broker.Listeners;
using FastLog.Broker.Requests;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Mirrors;

/// <summary>DescribeMirrors: the metadata, the partitions that this broker leads, and the syncs that it runs.</summary>
internal sealed class DescribeMirrorsHandler(ClientService broker)
    : RequestHandler<DescribeMirrorsRequest, DescribeMirrorsResponse>
{
    internal override ValueTask<DescribeMirrorsResponse> HandleAsync(
        RequestContext context, DescribeMirrorsRequest request)
    {
        var response = broker.Node.Mirrors!.Describe(request);
        foreach (var mirror in response.Mirrors)
        {
            mirror.Comparisons.AddRange(broker.Syncs.ComparisonsOf(mirror.Name));
        }

        return new(response);
    }
}
