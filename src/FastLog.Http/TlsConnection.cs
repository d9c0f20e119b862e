using System.IO.Pipelines;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using FastLog.Security.Tls;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;

namespace FastLog.Http;

/// <summary>
/// Encrypts one of Kestrel's connections as a Kafka listener does: the same stores, checks and reloading. Kestrel's own
/// TLS needs a host with its services.
/// </summary>
internal sealed class TlsConnection(SslStream stream) : IDuplexPipe, ITlsConnectionFeature
{
    private static readonly TimeSpan HandshakeTimeMax = TimeSpan.FromSeconds(30);

    public PipeReader Input { get; } = PipeReader.Create(stream, new(leaveOpen: true));

    public PipeWriter Output { get; } = PipeWriter.Create(stream, new(leaveOpen: true));

    public X509Certificate2? ClientCertificate { get; set; } = stream.RemoteCertificate as X509Certificate2;

    public static async Task ServeAsync(ConnectionContext connection, TlsServerChannels tls, ConnectionDelegate next)
    {
        var plain = connection.Transport;
        await using var stream = new SslStream(new PipeStream(plain));
        try
        {
            using var late = new CancellationTokenSource(HandshakeTimeMax);
            await tls.AuthenticateAsync(stream, late.Token);
        }
        catch (Exception e) when (e is AuthenticationException or IOException or OperationCanceledException)
        {
            return;
        }

        var encrypted = new TlsConnection(stream);
        connection.Features.Set<ITlsConnectionFeature>(encrypted);
        connection.Transport = encrypted;
        try
        {
            await next(connection);
            await encrypted.Output.CompleteAsync();
            await encrypted.Input.CompleteAsync();
        }
        finally
        {
            connection.Transport = plain;
        }
    }

    public Task<X509Certificate2?> GetClientCertificateAsync(CancellationToken cancellationToken) =>
        Task.FromResult(ClientCertificate);

    private sealed class PipeStream(IDuplexPipe pipe) : Stream
    {
        private readonly Stream _input = pipe.Input.AsStream(leaveOpen: true);
        private readonly Stream _output = pipe.Output.AsStream(leaveOpen: true);

        public override bool CanRead => true;

        public override bool CanWrite => true;

        public override bool CanSeek => false;

        public override long Length => throw new NotSupportedException();

        public override long Position { get => Length; set => throw new NotSupportedException(); }

        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            _input.ReadAsync(buffer, cancellationToken);

        public override ValueTask WriteAsync(
            ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            _output.WriteAsync(buffer, cancellationToken);

        public override Task FlushAsync(CancellationToken cancellationToken) => _output.FlushAsync(cancellationToken);

        public override int Read(byte[] buffer, int offset, int count) => _input.Read(buffer, offset, count);

        public override void Write(byte[] buffer, int offset, int count) => _output.Write(buffer, offset, count);

        public override void Flush() => _output.Flush();

        public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

        public override void SetLength(long value) => throw new NotSupportedException();
    }
}
