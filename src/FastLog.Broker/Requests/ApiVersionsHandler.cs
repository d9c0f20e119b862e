using System.Text.RegularExpressions;
using FastLog.Metadata.Images;
using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Broker.Requests;

/// <summary>
/// ApiVersions: what this node answers on the listener asked, and in which versions. A version it does not know is answered too, in
/// version 0 with UNSUPPORTED_VERSION, since that is how clients find a common one (KIP-511).
/// </summary>
internal sealed partial class ApiVersionsHandler(IBrokerView broker) : RequestHandler
{
    private ApiInfo[] _apis = [];

    public override ApiKey ApiKey => ApiKey.ApiVersions;

    /// <summary>Whether a client that means another cluster or node is told to bootstrap again (KIP-1242).</summary>
    public bool ChecksIdentity { get; init; }

    /// <summary>Takes over what to advertise: the APIs of all handlers of the listener, this one among them.</summary>
    public void Advertise(IEnumerable<RequestHandler> handlers) =>
        _apis = [.. handlers.Select(handler => ApiCatalog.Get(handler.ApiKey)).OrderBy(api => api.Key)];

    internal override void Handle(in RequestContext context, ref MessageReader body)
    {
        var response = new ApiVersionsResponse();
        if (!ApiCatalog.Get(ApiKey.ApiVersions).Versions.Contains(context.Version))
        {
            response.ErrorCode = ErrorCode.UnsupportedVersion;
            Advertise(response, ApiCatalog.Get(ApiKey.ApiVersions));
            context.Respond(response, version: 0);
            return;
        }

        var request = new ApiVersionsRequest();
        request.Decode(ref body, context.Version);
        response.ErrorCode = Check(request, context.Version);
        if (response.ErrorCode == ErrorCode.None)
        {
            context.State.SoftwareName = request.ClientSoftwareName;
            context.State.SoftwareVersion = request.ClientSoftwareVersion;

            // These always set TCP_NODELAY, as clients and as brokers.
            context.Connection.PeerHasNoDelay = request.ClientSoftwareName is "fastlog" or "apache-kafka-java";
            foreach (var api in _apis)
            {
                Advertise(response, api);
            }

            AddFeatures(response, context.Version);
        }

        context.Respond(response);
    }

    private ErrorCode Check(ApiVersionsRequest request, short version)
    {
        var isNamed = IsSoftwareName(request.ClientSoftwareName) && IsSoftwareName(request.ClientSoftwareVersion);
        if ((version >= 3 && !isNamed) || (request.ClusterId is null) != (request.NodeId == -1))
        {
            return ErrorCode.InvalidRequest;
        }

        var meansAnother = request.ClusterId is not null
            && (request.ClusterId != broker.Image.ClusterId || request.NodeId != broker.NodeId);
        return ChecksIdentity && meansAnother ? ErrorCode.RebootstrapRequired : ErrorCode.None;
    }

    private static void Advertise(ApiVersionsResponse response, ApiInfo api)
    {
        var entry = response.ApiKeys.Add();
        entry.ApiKey = (short)api.Key;
        entry.MinVersion = api.AdvertisedMinVersion;
        entry.MaxVersion = api.MaxVersion;
    }

    private void AddFeatures(ApiVersionsResponse response, short version)
    {
        var image = broker.Image;
        foreach (var feature in FeatureLevels.Supported)
        {
            // Version 3 clients cannot read a minimum of 0; Kafka hides such features from them.
            if (version >= 4 || feature.MinLevel > 0)
            {
                var entry = response.SupportedFeatures.Add();
                entry.Name = feature.Name;
                entry.MinVersion = feature.MinLevel;
                entry.MaxVersion = feature.MaxLevel;
            }
        }

        response.FinalizedFeaturesEpoch = image.LastOffset;
        foreach (var (name, level) in image.Features)
        {
            // Kafka 4.0 accepts any level for it and goes by the quorum's own.
            if (name != FeatureLevels.KRaftVersion)
            {
                AddFinalized(response, name, level);
            }
        }

        if (broker.Quorum.KRaftVersion is > 0 and var kraftVersion)
        {
            AddFinalized(response, FeatureLevels.KRaftVersion, kraftVersion);
        }
    }

    private static void AddFinalized(ApiVersionsResponse response, string name, short level)
    {
        var entry = response.FinalizedFeatures.Add();
        entry.Name = name;
        entry.MinVersionLevel = level;
        entry.MaxVersionLevel = level;
    }

    private static bool IsSoftwareName(string name) => SoftwareName().IsMatch(name);

    [GeneratedRegex(@"\A[a-zA-Z0-9](?:[a-zA-Z0-9\-.]*[a-zA-Z0-9])?\z", RegexOptions.CultureInvariant)]
    private static partial Regex SoftwareName();
}
