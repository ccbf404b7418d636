using System.Globalization;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using FedActors.Network.Client;
using FedActors.Network.Identity;
using FedActors.Network.Wire;

namespace FedActors.Cli.Tests.Faults;

/// <summary>What the relay sends instead of a seed node's reply. The first five may pass, so a command retries them.</summary>
internal enum ReplyFault
{
    Unavailable,
    RateLimited,
    BadGateway,
    ForeignNotFound,
    Cut,
    Forbidden,
    MissingRoute,
    HalfBody,
    EmptyObject,
}

/// <summary>Passes an operator's requests to a federation's seed node, and spoils one reply.</summary>
internal sealed partial class FailingRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<string> _requests = [];
    private readonly PeerTransport _transport;
    private readonly SiteKit _seedKit;
    private readonly string _seed;
    private (string? Request, ReplyFault Fault) _plan;

    public FailingRelay(string kits, int seedPort)
    {
        _transport = new PeerTransport(new SiteCredentials(SiteKit.Load(Path.Combine(kits, "operator"))));
        _seedKit = SiteKit.Load(Path.Combine(kits, "seed-1"));
        _seed = $"https://127.0.0.1:{seedPort}";
        _listener.Start();
        _ = AcceptAsync();
    }

    public string Address => $"https://{_listener.LocalEndpoint}";

    /// <summary>The requests since the last plan, each as its route and its number among those to that route.</summary>
    public string[] Requests
    {
        get
        {
            lock (_requests)
            {
                return [.. _requests];
            }
        }
    }

    /// <param name="request">One of <see cref="Requests"/>, or its beginning to spoil every match; null for none.</param>
    public void Plan(string? request, ReplyFault fault = default)
    {
        lock (_requests)
        {
            _requests.Clear();
            _plan = (request, fault);
        }
    }

    public void Dispose()
    {
        _listener.Dispose();
        _transport.Dispose();
    }

    private static Answer Refuse(string reason, bool isRetryable)
    {
        var problem = new Problem(Reasons.StatusOf(reason), reason, "The test's relay refuses this.", isRetryable);
        var body = new System.Buffers.ArrayBufferWriter<byte>();
        problem.Write(body);
        return new(problem.Status, $"Content-Type: {WirePaths.ProblemType}\r\n", body.WrittenSpan.ToArray());
    }

    private static Answer Spoil(Answer real, ReplyFault? fault) => fault switch
    {
        ReplyFault.Unavailable => Refuse(Reasons.StoreUnavailable, isRetryable: true),
        ReplyFault.RateLimited => Refuse(Reasons.RateLimited, isRetryable: true),
        ReplyFault.BadGateway => new(502, "", "Bad gateway"u8.ToArray()),
        ReplyFault.ForeignNotFound => new(404, "", "Not found"u8.ToArray()),
        ReplyFault.Forbidden => Refuse(Reasons.WrongRole, isRetryable: false),
        ReplyFault.MissingRoute => Refuse(Reasons.NotFound, isRetryable: false),
        ReplyFault.HalfBody => real with { Body = real.Body[..(real.Body.Length / 2)] },
        ReplyFault.EmptyObject => new(200, "", "{}"u8.ToArray()),
        _ => real,
    };

    /// <summary>Digests and the numbers of successors differ between the calls of a command.</summary>
    [GeneratedRegex("[0-9a-f]{64}|-[0-9]+")]
    private static partial Regex Varying();

    private async Task AcceptAsync()
    {
        while (true)
        {
            _ = ServeAsync(await _listener.AcceptTcpClientAsync());
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        client.NoDelay = true;
        await using var tls = new SslStream(client.GetStream());
        using TcpClient owned = client;
        await tls.AuthenticateAsServerAsync(
            new SslServerAuthenticationOptions { ServerCertificateContext = _seedKit.TlsContext });

        // Latin-1 keeps a body's bytes.
        using var reader = new StreamReader(tls, Encoding.Latin1, detectEncodingFromByteOrderMarks: false);
        while (await reader.ReadLineAsync() is { } line && line.Split(' ') is [var method, var path, _])
        {
            using HttpRequestMessage request = await ReadAsync(reader, method, path);
            ReplyFault? fault = Count($"{method} {Varying().Replace(path, "")}");
            Answer answer = Spoil(await ForwardAsync(request), fault);
            string head = $"HTTP/1.1 {answer.Status} Relayed\r\n{answer.Headers}Content-Length: {answer.Body.Length}\r\n\r\n";
            int sent = fault == ReplyFault.Cut ? answer.Body.Length / 2 : answer.Body.Length;
            await tls.WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. answer.Body[..sent]]);
            if (fault == ReplyFault.Cut)
            {
                return;
            }
        }
    }

    private ReplyFault? Count(string route)
    {
        lock (_requests)
        {
            string request = $"{route} #{_requests.Count(each => each.StartsWith($"{route} #", StringComparison.Ordinal)) + 1};";
            _requests.Add(request);
            return _plan.Request is { } planned && request.StartsWith(planned, StringComparison.Ordinal) ? _plan.Fault : null;
        }
    }

    private async Task<HttpRequestMessage> ReadAsync(StreamReader reader, string method, string path)
    {
        var request = new HttpRequestMessage(new HttpMethod(method), _seed + path) { Version = HttpVersion.Version11 };
        Dictionary<string, string> headers = [];
        while ((await reader.ReadLineAsync())?.Split(": ", 2) is [var name, var value])
        {
            headers[name] = value;
        }

        request.Headers.TryAddWithoutValidation("Range", headers.TryGetValue("Range", out string? range) ? [range] : []);
        if (headers.TryGetValue("Content-Length", out string? length))
        {
            var body = new char[int.Parse(length, CultureInfo.InvariantCulture)];
            await reader.ReadBlockAsync(body);
            request.Content = new ByteArrayContent(Encoding.Latin1.GetBytes(body));
            request.Content.Headers.TryAddWithoutValidation("Content-Type", headers.GetValueOrDefault("Content-Type"));
        }

        return request;
    }

    private async Task<Answer> ForwardAsync(HttpRequestMessage request)
    {
        using HttpResponseMessage response = await _transport.Bulk.SendAsync(request, CancellationToken.None);
        string body = Encoding.Latin1.GetString(await response.Content.ReadAsByteArrayAsync());
        IEnumerable<string> headers = response.Content.Headers.Where(header => header.Key is "Content-Type" or "Content-Range")
            .Select(header => $"{header.Key}: {header.Value.First()}\r\n");

        // A command that learnt the leader's own address would go round the relay.
        byte[] relayed = Encoding.Latin1.GetBytes(body.Replace(_seed, Address, StringComparison.Ordinal));
        return new((int)response.StatusCode, string.Concat(headers), relayed);
    }

    private sealed record Answer(int Status, string Headers, byte[] Body);
}
