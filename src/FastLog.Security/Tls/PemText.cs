using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace FastLog.Security.Tls;

/// <summary>Makes PEM as people have it into the strict form that .NET reads.</summary>
internal static partial class PemText
{
    /// <summary>The text of a file, in the encoding that its byte order mark names.</summary>
    public static string Decode(byte[] bytes)
    {
        using var reader = new StreamReader(new MemoryStream(bytes));
        return reader.ReadToEnd();
    }

    /// <summary>Its certificates and private keys; empty when it has none. They may be indented or in one line, have
    /// headers, lack their padding, and have any number of dashes. What is commented out with # is left out.</summary>
    /// <exception cref="CryptographicException">One is damaged.</exception>
    public static string Normalize(string text) => string.Concat(
        from entry in Entry().Matches(Comment().Replace(text, ""))
        let label = Blanks().Replace(entry.Groups["label"].Value, " ").Trim()
        let isCertificate = label.EndsWith("CERTIFICATE", StringComparison.Ordinal)
        where isCertificate || label.EndsWith("PRIVATE KEY", StringComparison.Ordinal)
        select PemEncoding.WriteString(isCertificate ? "CERTIFICATE" : label, BytesOf(entry, isCertificate)) + "\n");

    private static byte[] BytesOf(Match entry, bool isCertificate)
    {
        var lines = entry.Groups["body"].Value.Split('\r', '\n').Where(line => !line.Contains(':'));
        var base64 = Blanks().Replace(string.Concat(lines), "").TrimEnd('=');
        try
        {
            var bytes = Convert.FromBase64String(base64.PadRight((base64.Length + 3) / 4 * 4, '='));
            // OpenSSL's TRUSTED CERTIFICATE has more behind the certificate.
            return isCertificate ? new AsnReader(bytes, AsnEncodingRules.BER).ReadEncodedValue().ToArray() : bytes;
        }
        catch (Exception e) when (e is FormatException or AsnContentException)
        {
            throw new CryptographicException($"a {(isCertificate ? "certificate" : "key")} in it is damaged", e);
        }
    }

    [GeneratedRegex(@"^[ \t]*#[^\r\n]*", RegexOptions.Multiline)]
    private static partial Regex Comment();

    [GeneratedRegex("-BEGIN(?<label>[^-]*)-+(?<body>.*?)-+END", RegexOptions.Singleline)]
    private static partial Regex Entry();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}
