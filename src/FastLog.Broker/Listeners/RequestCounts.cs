using FastLog.Broker.Fetching;
using FastLog.Broker.Producers;
using FastLog.Broker.Quotas;
using FastLog.Broker.Requests;
using FastLog.Broker.Telemetry;

namespace FastLog.Broker.Listeners;

/// <summary>Who counts what is done with requests.</summary>
/// <param name="Errors">What they are answered with.</param>
/// <param name="Produce">Those that append.</param>
/// <param name="Fetch">Those that read.</param>
/// <param name="Telemetry">Those that bring clients' metrics.</param>
/// <param name="Quotas">Whose requests are slowed down.</param>
public sealed record RequestCounts(
    RequestErrors Errors,
    ProduceHandler Produce,
    FetchHandler Fetch,
    ClientMetricsReceiver Telemetry,
    ClientQuotas Quotas);
