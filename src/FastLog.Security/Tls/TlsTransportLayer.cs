using System.Diagnostics.CodeAnalysis;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.CompilerServices;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using FastLog.Network.Transport;

namespace FastLog.Security.Tls;

/// <summary>Encrypts a connection by the runtime's TLS.</summary>
/// <remarks>Closing sends no farewell (close_notify): frames say how long they are, so a cut one is known as such.
/// </remarks>
[SuppressMessage("Design", "CA1001", Justification = "A transport ends with Close, which disposes the stream.")]
internal sealed class TlsTransportLayer : TransportLayer
{
    // So much is encrypted ahead of the socket.
    private const int SendBytesMax = 256 * 1024;

    private readonly EncryptedStream _encrypted;
    private readonly SslStream _stream;
    private readonly Func<SslStream, CancellationToken, Task> _authenticate;
    private X509Certificate2? _peerCertificate;

    /// <summary>Takes over a connected socket.</summary>
    /// <param name="socket">The socket.</param>
    /// <param name="authenticate">Does the handshake of one side.</param>
    /// <exception cref="SocketException">The peer went away already.</exception>
    public TlsTransportLayer(Socket socket, Func<SslStream, CancellationToken, Task> authenticate)
        : base(socket)
    {
        try
        {
            _encrypted = new EncryptedStream(socket, Calls);
        }
        catch (IOException)
        {
            throw new SocketException((int)SocketError.NotConnected);
        }

        _stream = new SslStream(_encrypted);
        _authenticate = authenticate;
    }

    /// <inheritdoc/>
    public override X509Certificate2? PeerCertificate => _peerCertificate;

    /// <inheritdoc/>
    public override async ValueTask HandshakeAsync(CancellationToken cancellationToken)
    {
        try
        {
            await _authenticate(_stream, cancellationToken).ConfigureAwait(false);
            // Kept here, as the stream tells nothing any more once it is closed.
            _peerCertificate = _stream.RemoteCertificate as X509Certificate2;
            TlsVersion = _stream.SslProtocol switch
            {
                SslProtocols.Tls13 => "TLSv1.3",
                SslProtocols.Tls12 => "TLSv1.2",
                var older => older.ToString(),
            };
            _encrypted.IsEstablished = true;
        }
        catch (Exception e) when (_encrypted.IsPlaintext && e is AuthenticationException or IOException)
        {
            throw new AuthenticationException("the peer does not speak TLS", e);
        }
        catch (AuthenticationException e) when (e.InnerException is not null)
        {
            throw new AuthenticationException(ReasonOf(e), e);
        }
        catch (IOException e)
        {
            throw Broken(e);
        }
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> ReceiveAsync(Memory<byte> block, CancellationToken cancellationToken)
    {
        try
        {
            return await _stream.ReadAsync(block, cancellationToken).ConfigureAwait(false);
        }
        catch (IOException e)
        {
            throw Broken(e);
        }
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> SendAsync(ReadOnlyMemory<byte> bytes)
    {
        for (var sent = 0; sent < bytes.Length;)
        {
            var part = bytes.Slice(sent, Math.Min(bytes.Length - sent, SendBytesMax));
            Expect(part.Length);
            sent += await WriteAsync(part, isLast: true).ConfigureAwait(false);
        }

        return bytes.Length;
    }

    /// <inheritdoc/>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<int> SendAsync(List<ArraySegment<byte>> pieces)
    {
        var total = 0;
        foreach (var piece in pieces)
        {
            total += Math.Min(piece.Count, SendBytesMax - total);
        }

        Expect(total);
        for (int i = 0, left = total; left > 0; i++)
        {
            var piece = pieces[i].AsMemory(0, Math.Min(pieces[i].Count, left));
            left -= await WriteAsync(piece, isLast: piece.Length == left).ConfigureAwait(false);
        }

        return total;
    }

    /// <inheritdoc/>
    public override void Close()
    {
        base.Close();
        _stream.Dispose();
    }

    // Each record adds a head and a tag.
    private void Expect(int plainBytes) => _encrypted.ExpectedBytes = plainBytes + (plainBytes / 128);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<int> WriteAsync(ReadOnlyMemory<byte> bytes, bool isLast)
    {
        try
        {
            await _stream.WriteAsync(bytes).ConfigureAwait(false);
            if (isLast)
            {
                await _encrypted.SendWrittenAsync().ConfigureAwait(false);
            }

            return bytes.Length;
        }
        catch (IOException e)
        {
            throw Broken(e);
        }
    }

    /// <summary>A peer that refuses this side's certificate may say so only after the handshake (TLS 1.3).</summary>
    private static Exception Broken(IOException e) =>
        e.InnerException is SocketException socket ? socket
        : e.GetBaseException() is CryptographicException ? new AuthenticationException(ReasonOf(e), e)
        : new SocketException((int)SocketError.ConnectionReset);

    // The library below says what is wrong, the exceptions around it only that something is: what it says looks like
    // "error:0A000418:SSL routines::tlsv1 alert unknown ca".
    private static string ReasonOf(Exception e)
    {
        var text = e.GetBaseException().Message;
        return text[(text.LastIndexOf("::", StringComparison.Ordinal) is >= 0 and var at ? at + 2 : 0)..];
    }
}
