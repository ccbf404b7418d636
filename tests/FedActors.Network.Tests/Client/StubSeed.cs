using System.Buffers;
using System.Collections.Concurrent;
using System.Net;
using System.Net.WebSockets;
using System.Threading.Channels;
using FedActors.Core.Identity;
using FedActors.Core.Protocol;
using FedActors.Network.Identity;
using FedActors.Network.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;
using Microsoft.Net.Http.Headers;

namespace FedActors.Network.Tests.Client;

/// <summary>A stub seed node with real TLS and HTTP, and scripted responses.</summary>
internal sealed class StubSeed : IAsyncDisposable
{
    private readonly WebApplication _app;

    private StubSeed(WebApplication app) => _app = app;

    public int Port { get; private set; }

    public string Address => $"https://localhost:{Port}";

    /// <summary>Returns the reply to a node's opening message. The default is a welcome.</summary>
    public Func<WireMessage.Open, WireMessage> Greet { get; set; } = _ => new WireMessage.Welcome(Terms());

    /// <summary>Errors to return, in order, instead of an upgrade or a transfer.</summary>
    public ConcurrentQueue<Problem> Problems { get; } = new();

    /// <summary>Status codes to return, in order, with an HTML page, like a proxy that cannot reach the seed node.</summary>
    public ConcurrentQueue<int> Pages { get; } = new();

    public ConcurrentDictionary<string, byte[]> Blobs { get; } = new();

    public ConcurrentDictionary<string, StubUpdate> Updates { get; } = new();

    /// <summary>JSON responses by path.</summary>
    public ConcurrentDictionary<string, byte[]> Answers { get; } = new();

    /// <summary>Method and path of each request.</summary>
    public ConcurrentQueue<string> Requests { get; } = new();

    /// <summary>The start offset of each download request.</summary>
    public ConcurrentQueue<int> Downloads { get; } = new();

    /// <summary>Whether the server ignores Range headers, as some proxies do.</summary>
    public bool IgnoresRanges { get; set; }

    /// <summary>Awaited before a download is answered.</summary>
    public Func<Task> Giving { get; set; } = () => Task.CompletedTask;

    public Channel<AggregatorMessage> Received { get; } = Channel.CreateUnbounded<AggregatorMessage>();

    public Channel<WebSocket> Sessions { get; } = Channel.CreateUnbounded<WebSocket>();

    public static WelcomeTerms Terms(params string[] seeds) => new()
    {
        Version = ProtocolVersion.Current,
        Client = new ClientId(0),
        Incarnation = new Incarnation(1),
        Epoch = new Epoch(1),
        RunId = "run",
        Tensors = [],
        Seeds = seeds,
        HeartbeatMilliseconds = 1000,
        UploadBytesMax = 1 << 30,
        ChunkBytesMax = 1 << 20,
        UpdateDtype = "float32",
    };

    public static async Task<StubSeed> StartAsync(SiteKit kit)
    {
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseHttps(https =>
            {
                https.ServerCertificate = kit.Certificate;
                https.ClientCertificateMode = ClientCertificateMode.RequireCertificate;
                https.ClientCertificateValidation = (certificate, _, _) => kit.Anchors.ChainFault(certificate, forServer: false) is null;
            }));
        });
        WebApplication app = builder.Build();
        var seed = new StubSeed(app);
        app.UseWebSockets(new WebSocketOptions { KeepAliveInterval = TimeSpan.FromSeconds(1), KeepAliveTimeout = LinkBench.Patience });
        app.Run(seed.AnswerAsync);
        await app.StartAsync();
        seed.Port = new Uri(app.Urls.First()).Port;
        return seed;
    }

    public static async Task SendAsync(WebSocket socket, WireMessage message)
    {
        var buffer = new ArrayBufferWriter<byte>();
        WireCodec.Write(message, buffer);
        await socket.SendAsync(buffer.WrittenMemory, WebSocketMessageType.Text, true, CancellationToken.None);
    }

    public async ValueTask DisposeAsync()
    {
        using var now = new CancellationTokenSource(TimeSpan.FromMilliseconds(200));
        await _app.StopAsync(now.Token);
        await _app.DisposeAsync();
    }

    private async Task AnswerAsync(HttpContext context)
    {
        Requests.Enqueue($"{context.Request.Method} {context.Request.Path}");
        if (Pages.TryDequeue(out int status))
        {
            context.Response.StatusCode = status;
            context.Response.ContentType = "text/html";
            await context.Response.WriteAsync("<h1>The upstream server does not answer</h1>");
        }
        else if (Problems.TryDequeue(out Problem? problem))
        {
            await RefuseAsync(context, problem);
        }
        else if (Answers.TryGetValue(context.Request.Path.ToUriComponent(), out byte[]? answer))
        {
            await context.Response.Body.WriteAsync(answer);
        }
        else if (context.WebSockets.IsWebSocketRequest)
        {
            await AttendAsync(context);
        }
        else if (context.Request.Path.StartsWithSegments("/v1/blobs", out PathString digest))
        {
            await GiveAsync(context, digest.Value![1..]);
        }
        else
        {
            await TakeAsync(context);
        }
    }

    private static async Task RefuseAsync(HttpContext context, Problem problem)
    {
        var buffer = new ArrayBufferWriter<byte>();
        problem.Write(buffer);
        context.Response.StatusCode = problem.Status;
        context.Response.ContentType = WirePaths.ProblemType;
        await context.Response.Body.WriteAsync(buffer.WrittenMemory);
    }

    private async Task AttendAsync(HttpContext context)
    {
        using WebSocket socket = await context.WebSockets.AcceptWebSocketAsync(ProtocolVersion.SubProtocol);
        var buffer = new byte[WireLimits.MessageBytesMax];
        var rounds = new RoundFrames();
        try
        {
            while (true)
            {
                ValueWebSocketReceiveResult part = await socket.ReceiveAsync(buffer.AsMemory(), CancellationToken.None);
                if (part.MessageType == WebSocketMessageType.Close)
                {
                    await socket.CloseAsync(WebSocketCloseStatus.NormalClosure, "", CancellationToken.None);
                    return;
                }

                switch (part.MessageType == WebSocketMessageType.Binary
                    ? rounds.Read(buffer.AsSpan(0, part.Count).ToArray(), WireSide.Node)
                    : WireCodec.Read(buffer.AsSpan(0, part.Count), WireSide.Node))
                {
                    case WireMessage.Open open:
                        await SendAsync(socket, Greet(open));
                        Sessions.Writer.TryWrite(socket);
                        break;
                    case WireMessage.FromNode node:
                        Received.Writer.TryWrite(node.Message);
                        break;
                }
            }
        }
        catch (Exception error) when (error is WebSocketException or OperationCanceledException or IOException)
        {
            socket.Abort();
        }
    }

    private async Task GiveAsync(HttpContext context, string digest)
    {
        if (!Blobs.TryGetValue(digest, out byte[]? bytes))
        {
            await RefuseAsync(context, new Problem(404, Reasons.UnknownBlob, $"there is no blob {digest}", false));
            return;
        }

        RangeItemHeaderValue? range = context.Request.GetTypedHeaders().Range?.Ranges.Single();
        range = IgnoresRanges ? null : range;
        int from = (int)(range?.From ?? 0);
        Downloads.Enqueue(from);
        await Giving();
        if (range is not null)
        {
            context.Response.StatusCode = 206;
            context.Response.Headers.ContentRange = $"bytes {from}-{bytes.Length - 1}/{bytes.Length}";
        }

        context.Response.ContentLength = bytes.Length - from;
        await context.Response.Body.WriteAsync(bytes.AsMemory(from));
    }

    private async Task TakeAsync(HttpContext context)
    {
        string path = context.Request.Path.Value!;
        if (context.Request.Method == "HEAD")
        {
            context.Response.StatusCode = Updates.TryGetValue(path, out StubUpdate? known) ? 200 : 404;
            context.Response.Headers[WirePaths.UploadOffset] = $"{known?.Bytes.Length ?? 0}";
            return;
        }

        ContentRangeHeaderValue range = context.Request.GetTypedHeaders().ContentRange!;
        StubUpdate update = Updates.GetOrAdd(path, _ => new StubUpdate(range.Length!.Value));

        // A request that was cut may still be writing when its successor arrives.
        await update.Turn.WaitAsync();
        try
        {
            await AppendAsync(context, range, update);
        }
        finally
        {
            update.Turn.Release();
        }
    }

    private static async Task AppendAsync(HttpContext context, ContentRangeHeaderValue range, StubUpdate update)
    {
        if (range.HasRange && range.From != update.Bytes.Length)
        {
            await RefuseAsync(context, new Problem(409, Reasons.OffsetMismatch, "not there", true, Offset: update.Bytes.Length));
            return;
        }

        var buffer = new byte[1 << 16];
        int count;
        while ((count = await context.Request.Body.ReadAsync(buffer)) > 0)
        {
            update.Bytes.Write(buffer, 0, count);
        }

        context.Response.StatusCode = update.Bytes.Length == update.Total ? 200 : 202;
        context.Response.Headers[WirePaths.UploadOffset] = $"{update.Bytes.Length}";
    }

    /// <summary>The received part of an update.</summary>
    public sealed record StubUpdate(long Total)
    {
        public MemoryStream Bytes { get; } = new();

        public SemaphoreSlim Turn { get; } = new(1);
    }
}
