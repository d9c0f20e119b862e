using FastLog.Security;

namespace FastLog.Broker.Authorization;

/// <summary>Who asks, and from where.</summary>
/// <param name="Principal">Who.</param>
/// <param name="Host">The address, as ACLs name it.</param>
public readonly record struct Requester(KafkaPrincipal Principal, string Host);
