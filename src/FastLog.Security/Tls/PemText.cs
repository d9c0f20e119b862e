using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace FastLog.Security.Tls;

/// <summary>Picks the certificates and private keys out of a PEM text.</summary>
internal static partial class PemText
{
    /// <summary>Its certificates and private keys; empty when it has none. They may be indented, or stand in one line
    /// as in Kafka's properties. What is commented out with # is left out.</summary>
    /// <exception cref="CryptographicException">One is damaged.</exception>
    public static string Normalize(string text)
    {
        var found = new StringBuilder();
        foreach (var part in Start().Split(Comment().Replace(text, "")).Skip(1))
        {
            var entry = PemEncoding.TryFind(part, out var fields)
                ? (Label: part[fields.Label], Bytes: Convert.FromBase64String(part[fields.Base64Data]))
                : throw new CryptographicException(
                    "an entry in it is damaged: it needs five dashes around BEGIN and END, and only Base64 between");
            if (entry.Label.EndsWith("CERTIFICATE", StringComparison.Ordinal))
            {
                // OpenSSL's TRUSTED CERTIFICATE has more behind the certificate.
                var length = AsnDecoder.TryReadEncodedValue(
                    entry.Bytes, AsnEncodingRules.BER, out _, out _, out _, out var readBytes)
                    ? readBytes
                    : throw new CryptographicException("a certificate in it is damaged");
                found.AppendLine(PemEncoding.WriteString("CERTIFICATE", entry.Bytes.AsSpan(0, length)));
            }
            else if (entry.Label.EndsWith("PRIVATE KEY", StringComparison.Ordinal))
            {
                found.AppendLine(part[fields.Location]);
            }
        }

        return found.ToString();
    }

    [GeneratedRegex(@"^[ \t]*#[^\r\n]*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    // The library passes over an entry that it cannot read, so it is given one entry at a time.
    [GeneratedRegex("(?=-----BEGIN)|(?<!-)(?=-{1,4}BEGIN)")]
    private static partial Regex Start();
}
