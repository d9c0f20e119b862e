using FastLog.Protocol;

namespace FastLog.Broker.Requests;

/// <summary>
/// Counts the errors that requests are answered with, by API and code. It looks at each partition of a response, and
/// adds to a table for those with an error.
/// </summary>
public sealed class RequestErrors
{
    private readonly ErrorCounts[] _counts = [.. Enumerable.Range(0, ApiCatalog.All.Max(api => (int)api.Key) + 1).Select(_ => new ErrorCounts())];

    /// <summary>The counts by API and code, without those that are zero.</summary>
    public IEnumerable<(ApiKey Api, ErrorCode Error, long Count)> All() =>
        _counts.SelectMany((counts, api) => counts.All().Select(counted => ((ApiKey)api, counted.Error, counted.Count)));

    /// <summary>Counts the errors in a response: one for each partition, topic or resource that failed.</summary>
    /// <returns>Whether there was any.</returns>
    public bool CountIn(IResponse response) => response.CollectErrors(_counts[(int)response.ApiKey]);

    private sealed class ErrorCounts : IErrorCollector
    {
        // Codes go from -1 (UNKNOWN_SERVER_ERROR) on.
        private const int LowestCode = (int)ErrorCode.UnknownServerError;

        private static readonly int CodesCount = (int)Enum.GetValues<ErrorCode>().Max() - LowestCode + 1;

        private long[]? _byCode;

        public void Add(ErrorCode error)
        {
            var byCode = Volatile.Read(ref _byCode)
                ?? Interlocked.CompareExchange(ref _byCode, new long[CodesCount], null)
                ?? _byCode!;
            Interlocked.Increment(ref byCode[(short)error - LowestCode]);
        }

        public IEnumerable<(ErrorCode Error, long Count)> All()
        {
            var byCode = Volatile.Read(ref _byCode) ?? [];
            for (var code = 0; code < byCode.Length; code++)
            {
                if (Volatile.Read(ref byCode[code]) is > 0 and var count)
                {
                    yield return ((ErrorCode)(short)(code + LowestCode), count);
                }
            }
        }
    }
}
