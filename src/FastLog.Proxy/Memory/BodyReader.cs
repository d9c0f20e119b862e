using System.IO.Compression;
using FastLog.Records;
using Microsoft.AspNetCore.Http;

namespace FastLog.Proxy.Memory;

/// <summary>Reads and unpacks the body of one request into memory that is counted.</summary>
internal sealed class BodyReader : IDisposable
{
    // So much belongs to the connection, and is read without asking.
    private const int FreeBytes = 16 * 1024;

    // A few bytes of gzip could unpack to a MiB of tiny records, which a stream would take as one group.
    private const int ReadBytesMax = 32 * 1024;

    private readonly HttpContext _http;
    private readonly ArrivingBodies _bodies;
    private readonly Stream _source;
    private PooledBufferWriter _bytes = new();
    private ArrivingBodies.Arrival? _arrival;
    private long? _unreadBytes;

    /// <exception cref="ProxyException">The body has a coding that is not known.</exception>
    public BodyReader(HttpContext http, ArrivingBodies bodies)
    {
        (_http, _bodies, var request) = (http, bodies, http.Request);
        (_source, _unreadBytes) = request.Headers.ContentEncoding.ToString().ToLowerInvariant() switch
        {
            "" or "identity" => (request.Body, request.ContentLength),
            "gzip" or "x-gzip" => (new GZipStream(request.Body, CompressionMode.Decompress, leaveOpen: true), null),
            _ => throw new ProxyException(
                ProxyError.UnsupportedMediaType, "The Content-Encoding must be gzip, or be left out."),
        };
    }

    /// <summary>What was read and not yet taken.</summary>
    public ReadOnlySpan<byte> Bytes => _bytes.WrittenSpan;

    /// <summary>The size of the buffer that they lie in.</summary>
    public int Capacity => _bytes.Capacity;

    public bool IsAtEnd => _unreadBytes == 0;

    /// <summary>Whether only a few bytes are still to come, such as the end of a line.</summary>
    public bool IsNearEnd => _unreadBytes is > 0 and < 8;

    /// <summary>Adds what has arrived to <see cref="Bytes"/>, or finds the end.</summary>
    /// <exception cref="ProxyException">There would be too many bytes, or they cannot be unpacked.</exception>
    public async ValueTask ReadAsync(CancellationToken cancellation)
    {
        var count = _bytes.WrittenCount;
        if (count > _bodies.BodyBytesMax)
        {
            throw TooLarge();
        }

        // One byte beyond the limit tells a body that is too large from one that just fits.
        var sizeBytes = (int)Math.Min(_bodies.BodyBytesMax + 1L, count + _unreadBytes ?? long.MaxValue);
        var endBytes = Math.Min(sizeBytes, FreeBytes);
        if (count >= FreeBytes)
        {
            endBytes = await (_arrival ??= _bodies.Open(_http, sizeBytes)).ReserveAsync(count, cancellation);
        }

        try
        {
            _arrival?.IsReading = true;
            var space = _bytes.GetMemory(endBytes - count)[..Math.Min(endBytes - count, ReadBytesMax)];
            var read = await _source.ReadAsync(space, cancellation);
            _bytes.Advance(read);
            _unreadBytes = read == 0 ? 0 : _unreadBytes - read;
        }
        catch (InvalidDataException)
        {
            throw new ProxyException(ProxyError.BadRequest, "The body is not gzip, as its Content-Encoding says.");
        }
        finally
        {
            _arrival?.IsReading = false;
        }
    }

    /// <summary>Reads all of the body.</summary>
    /// <exception cref="ProxyException">It is too large, or cannot be unpacked.</exception>
    public async ValueTask ReadToEndAsync()
    {
        if (_unreadBytes > _bodies.BodyBytesMax)
        {
            throw TooLarge();
        }

        while (!IsAtEnd)
        {
            await ReadAsync(_http.RequestAborted);
        }
    }

    /// <summary>Hands the first bytes to the caller, who counts them from now on, and disposes them.</summary>
    public PooledBufferWriter Take(int count)
    {
        var taken = _bytes;
        _bytes = new();
        _bytes.Write(taken.WrittenSpan[count..]);
        taken.TruncateTo(count);

        // A long rest is counted anew with the next read.
        _arrival?.Close();
        _arrival = null;
        return taken;
    }

    public void Dispose()
    {
        _arrival?.Close();
        _bytes.Dispose();
        (_source as GZipStream)?.Dispose();
    }

    private ProxyException TooLarge() => new(
        ProxyError.TooLarge,
        $"A body, or a record of a stream, may have {_bodies.BodyBytesMax} bytes on this node, and this has more.");
}
