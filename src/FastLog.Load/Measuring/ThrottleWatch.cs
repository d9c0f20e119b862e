using System.Collections.Concurrent;
using FastLog.Protocol;
using FastLog.Security.Quotas;

namespace FastLog.Load.Measuring;

/// <summary>Remembers until when brokers have throttled the clients of a load. Any thread.</summary>
internal sealed class ThrottleWatch
{
    private readonly ConcurrentDictionary<ApiKey, long> _untilNs = new();

    /// <summary>Names the quotas that throttle these APIs. A response does not say which of them did.</summary>
    public static string QuotaOf(params IEnumerable<ApiKey> apis) => string.Join(" or ", apis.Order()
        .Select(api => api switch
        {
            ApiKey.Produce => QuotaKeys.ProducerByteRate,
            ApiKey.Fetch or ApiKey.ShareFetch => QuotaKeys.ConsumerByteRate,
            _ => QuotaKeys.RequestPercentage,
        })
        .Append(QuotaKeys.RequestPercentage).Distinct());

    public void OnResponse(IResponse response)
    {
        // Creating the topic is no part of the load, and has a quota of its own.
        if (response is { ThrottleTimeMs: > 0, ApiKey: not ApiKey.CreateTopics })
        {
            _untilNs[response.ApiKey] = MonotonicClock.NowNs + (response.ThrottleTimeMs * 1_000_000L);
        }
    }

    /// <summary>Names the quota that held a client back after that time; null if none did.</summary>
    public string? QuotaSince(long startNs) =>
        _untilNs.Where(api => api.Value > startNs).Select(api => api.Key).ToList() is [_, ..] apis
            ? QuotaOf(apis)
            : null;
}
