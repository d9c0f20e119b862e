using FastLog.Security.Quotas;

namespace FastLog.Broker.Quotas;

/// <summary>A limit, and the count that it is held against.</summary>
public sealed record LimitedMeter(QuotaMeter Meter, double PerSecond);

/// <summary>The quotas of one client as the quotas are set now; a connection keeps them from request to
/// request.</summary>
/// <param name="Table">The quotas that they were looked up in.</param>
/// <param name="Generation">When that was: see <see cref="QuotaShares{T}.Generation"/>.</param>
/// <param name="User">Whose they are.</param>
/// <param name="ClientId">What he calls his client.</param>
/// <param name="Produce">Bytes produced; null without such a quota, as the others.</param>
/// <param name="Fetch">Bytes fetched.</param>
/// <param name="Request">Time spent, in percent of a core.</param>
public sealed record ClientMeters(
    QuotaTable Table,
    int Generation,
    string User,
    string ClientId,
    LimitedMeter? Produce,
    LimitedMeter? Fetch,
    LimitedMeter? Request);
