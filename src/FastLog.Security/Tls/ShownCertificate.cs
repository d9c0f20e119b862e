namespace FastLog.Security.Tls;

/// <summary>The certificate that one side shows to its peers.</summary>
/// <param name="Subject">Whose it is.</param>
/// <param name="Start">From when on it is valid, with those that lead to its authority.</param>
/// <param name="End">Until when.</param>
public sealed record ShownCertificate(string Subject, DateTimeOffset Start, DateTimeOffset End)
{
    /// <summary>Why every peer refuses it at a time; null when it is valid then.</summary>
    public string? WhyInvalidAt(DateTimeOffset now) =>
        now > End ? $"the certificate ({Subject}) expired at {End:u}"
        : now < Start ? $"the certificate ({Subject}) is not valid before {Start:u}"
        : null;
}
