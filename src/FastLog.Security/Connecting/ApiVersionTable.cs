using FastLog.Protocol;
using FastLog.Protocol.Messages;

namespace FastLog.Security.Connecting;

/// <summary>Which version of each API a broker and this client both speak; immutable.</summary>
internal sealed class ApiVersionTable
{
    private const short NotOffered = -1;

    private readonly short[] _highest;
    private readonly short[] _lowest;
    private readonly Dictionary<string, short> _features;

    private ApiVersionTable(short[] lowest, short[] highest, Dictionary<string, short> features)
    {
        _lowest = lowest;
        _highest = highest;
        _features = features;
    }

    /// <summary>Lays what a broker offers beside what this client knows.</summary>
    public static ApiVersionTable From(ApiVersionsResponse response)
    {
        int size = ApiCatalog.All.Max(api => (short)api.Key) + 1;
        short[] lowest = new short[size];
        short[] highest = new short[size];
        Array.Fill(highest, NotOffered);
        foreach (ApiVersionsResponse.ApiVersion offered in response.ApiKeys)
        {
            if (!ApiCatalog.TryGet(offered.ApiKey, out ApiInfo? known))
            {
                continue;
            }

            short low = Math.Max(offered.MinVersion, known.MinVersion);
            short high = Math.Min(offered.MaxVersion, known.MaxSentVersion);
            lowest[offered.ApiKey] = low;
            highest[offered.ApiKey] = high >= low ? high : NotOffered;
        }

        Dictionary<string, short> features = new(StringComparer.Ordinal);
        foreach (ApiVersionsResponse.FinalizedFeatureKey feature in response.FinalizedFeatures)
        {
            features[feature.Name] = feature.MaxVersionLevel;
        }

        return new ApiVersionTable(lowest, highest, features);
    }

    /// <summary>The highest version in common, at most <paramref name="versionMax"/>.</summary>
    /// <exception cref="RequestFailedException">There is none: <see cref="ErrorCode.UnsupportedVersion"/>.</exception>
    public short Choose(ApiKey api, short versionMax = short.MaxValue)
    {
        short version = Math.Min(_highest[(short)api], versionMax);
        return version >= _lowest[(short)api] && version != NotOffered
            ? version
            : throw new RequestFailedException(
                ErrorCode.UnsupportedVersion, $"the broker offers no version of {api} that this client speaks");
    }

    /// <summary>Whether this version is spoken on both sides.</summary>
    public bool Supports(ApiKey api, short version) =>
        version >= _lowest[(short)api] && version <= _highest[(short)api];

    /// <summary>The level that the cluster had of a feature when the broker was asked; 0 for none.</summary>
    public short FeatureLevel(string feature) => _features.GetValueOrDefault(feature);
}
