using System.Security.Cryptography;
using FastLog.Security.Tls;

namespace FastLog.Server.Commands.Init;

/// <summary>Makes CAs and the certificates of nodes, or checks those that the user has brought.</summary>
/// <param name="request">The command line.</param>
/// <param name="read">Reads a file of the cluster's folder.</param>
/// <param name="now">The time.</param>
internal sealed class NodeCertificates(InitRequest request, Func<string, string> read, DateTimeOffset now)
{
    /// <summary>How long a CA lasts, and so a certificate at most.</summary>
    public const int AuthorityDays = 3650;

    // The clock of a node may be behind this machine's.
    private static readonly TimeSpan ClockSkewMax = TimeSpan.FromHours(1);

    /// <summary>The user's CA, or a new one with the text of its key file.</summary>
    /// <exception cref="InvalidDataException">The user's file cannot be used.</exception>
    public (PlannedAuthority Authority, string? Key) NewAuthority(string clusterName, string keyFile)
    {
        if (request.Authority is { } brought)
        {
            return (new(About(brought.Path, () => BroughtCertificates.ReadAuthorities(brought.Text)), null), null);
        }

        // Two CAs are trusted together while one replaces the other, and some clients tell them apart only by name.
        using var made = CertificateAuthority.Create(
            $"CN=FastLog CA {RandomNumberGenerator.GetHexString(8)},O={clusterName}", now.AddDays(AuthorityDays));
        var certificate = made.Certificate;
        return (new(certificate.ExportCertificatePem() + "\n", keyFile), CertificateAuthority.PemOf(certificate));
    }

    /// <summary>The PEM keystore of a node, from the cluster's present CA.</summary>
    /// <exception cref="InvalidDataException">The user's certificate or the CA's key cannot be used.</exception>
    /// <exception cref="FormatException">The CA is the user's, and no certificates were brought.</exception>
    public string KeyStoreOf(PlannedCluster cluster, PlannedNode node)
    {
        var (trusted, keyFile) = cluster.Authority;
        if (request.FindCertificate?.Invoke(node.Host) is { } brought)
        {
            return About(brought.Path, () => BroughtCertificates.ReadNode(brought.Text, node.Host, trusted, now));
        }

        if (keyFile is null)
        {
            throw new FormatException("the CA is your own, so give the nodes' certificates with --certificates DIR");
        }

        return About(Path.Combine(request.Folder, keyFile), () =>
        {
            using var authority = CertificateAuthority.FromPem(read(keyFile));
            DateTimeOffset first = authority.Certificate.NotBefore, last = authority.Certificate.NotAfter;
            if (last <= now)
            {
                throw new CryptographicException($"the CA expired at {last:u}; replace it with --new-ca");
            }

            var (start, end) = (now - ClockSkewMax, now.AddDays(request.Days));
            using var issued = authority.Issue(
                $"CN=node {node.Id},O={cluster.Name}",
                [node.Host],
                start > first ? start : first,
                end < last ? end : last);

            // This notices the key of another CA in the file.
            return BroughtCertificates.ReadNode(CertificateAuthority.PemOf(issued), node.Host, trusted, now);
        });
    }

    private static string About(string path, Func<string> make)
    {
        try
        {
            return make();
        }
        catch (CryptographicException e)
        {
            throw new InvalidDataException($"{path}: {e.Message}", e);
        }
    }
}
