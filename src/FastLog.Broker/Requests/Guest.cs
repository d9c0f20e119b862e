using System.Net;
using FastLog.Broker.Authorization;

namespace FastLog.Broker.Requests;

/// <summary>The caller of a REST proxy whose requests a connection carries for now.</summary>
internal sealed record Guest(Requester Who, IPAddress Address);
