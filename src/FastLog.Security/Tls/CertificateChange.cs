using System.Security.Cryptography.X509Certificates;

namespace FastLog.Security.Tls;

/// <summary>Whether other certificates may take the place of those in use. One that has expired, or is for other hosts
/// or of another authority, would keep everybody out.</summary>
internal static class CertificateChange
{
    /// <summary>Null when they may.</summary>
    public static string? WhyRefused(TlsOptions options, Certificates before, Certificates after, DateTimeOffset now)
    {
        if (before.Own is not { } old || after.Own is not { } own)
        {
            return null;
        }

        if (own.TargetCertificate.Equals(old.TargetCertificate)
            && own.IntermediateCertificates.SequenceEqual(old.IntermediateCertificates))
        {
            return null;
        }

        return after.Describe().WhyInvalidAt(now)
            ?? (options is TlsServerOptions listener
                ? WhyForOthers(listener, old.TargetCertificate, own.TargetCertificate)
                : null)
            ?? WhyNodesLoseTrust(options, before, after);
    }

    /// <summary>Null unless nodes trusted each other before and would not after. Clients have trust stores that
    /// nobody here knows.</summary>
    public static string? WhyNodesLoseTrust(TlsOptions options, Certificates before, Certificates after) =>
        options.IsBetweenNodes && before.Own is not null && after.Own is not null && before.WhyNotTrusted() is null
            ? after.WhyNotTrusted()
            : null;

    private static string? WhyForOthers(TlsServerOptions options, X509Certificate2 before, X509Certificate2 after)
    {
        if (!options.AllowsNameChanges && !before.SubjectName.RawData.AsSpan().SequenceEqual(after.SubjectName.RawData))
        {
            return $"the new certificate is for {after.Subject}, the old one for {before.Subject} "
                + "(ssl.allow.dn.changes allows that)";
        }

        var missing = NamesOf(before).Except(NamesOf(after)).FirstOrDefault();
        return !options.AllowsAlternativeNameChanges && missing is not null
            ? $"the new certificate does not name {missing}, as the old one does (ssl.allow.san.changes allows that)"
            : null;
    }

    /// <summary>The host names and addresses that a certificate is for.</summary>
    public static IEnumerable<string> NamesOf(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509SubjectAlternativeNameExtension>().SelectMany(names =>
            names.EnumerateDnsNames().Concat(names.EnumerateIPAddresses().Select(address => address.ToString())));
}
