using System.Diagnostics;
using System.Net.Http.Json;
using System.Net.WebSockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace FedActors.Bench.Cluster;

/// <summary>A headless Chromium, controlled through the DevTools protocol.</summary>
internal sealed class Browser : IDisposable
{
    private const string Listens = "DevTools listening on ";

    private static readonly string[] Names = ["chromium", "chromium-browser", "google-chrome"];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _patience = new(Patience);
    private readonly DirectoryInfo _profile;
    private readonly Process _process;
    private readonly ClientWebSocket _page = new();
    private int _said;

    private Browser(string program)
    {
        _profile = Directory.CreateTempSubdirectory("fedactors-browser-");
        _process = Process.Start(new ProcessStartInfo(program, ["--headless=new", "--no-sandbox", "--disable-gpu", "--no-first-run", "--disable-background-networking", "--disable-component-update", "--remote-debugging-port=0", $"--user-data-dir={_profile.FullName}", "about:blank"])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        string? line;
        do
        {
            line = _process.StandardError.ReadLine() ?? throw new InvalidOperationException(
                $"{program} exited with code {_process.ExitCode}.");
        }
        while (!line.StartsWith(Listens, StringComparison.Ordinal));

        _ = _process.StandardError.ReadToEndAsync(_patience.Token);
        using var http = new HttpClient();
        JsonArray targets = http.GetFromJsonAsync<JsonArray>($"http://{new Uri(line[Listens.Length..]).Authority}/json/list", _patience.Token).GetAwaiter().GetResult()!;
        var address = (string)targets.First(target => (string?)target!["type"] == "page")!["webSocketDebuggerUrl"]!;
        _page.ConnectAsync(new Uri(address), _patience.Token).GetAwaiter().GetResult();
        _patience.Token.Register(_page.Abort);
        Say("Page.enable", []);
    }

    /// <summary>Starts the installed browser, or returns null if none is installed.</summary>
    public static Browser? Start() => (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
        .SelectMany(place => Names, Path.Combine).FirstOrDefault(File.Exists) is { } program ? new Browser(program) : null;

    /// <summary>Opens a URL and waits for an element to be rendered.</summary>
    /// <param name="address">The URL to open.</param>
    /// <param name="picture">The CSS selector of the element to wait for.</param>
    /// <returns>The number of seconds until the element is rendered.</returns>
    public double SecondsTo(string address, string picture)
    {
        _patience.CancelAfter(Patience);
        Say("Page.navigate", new JsonObject { ["url"] = address });
        Hear(message => (string?)message["method"] == "Page.loadEventFired");
        string seen = $$"""
            new Promise(done => {
              const look = () => document.querySelector({{JsonSerializer.Serialize(picture)}}) ? requestAnimationFrame(() => setTimeout(() => done(performance.now()))) : requestAnimationFrame(look);
              look();
            })
            """;
        int asked = Say("Runtime.evaluate", new JsonObject { ["expression"] = seen, ["awaitPromise"] = true });
        return (double)Hear(message => (int?)message["id"] == asked)["result"]!["result"]!["value"]! / 1000;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _page.Dispose();
        _process.Kill(entireProcessTree: true);
        _process.WaitForExit();
        _process.Dispose();
        _patience.Dispose();
        _profile.Delete(recursive: true);
    }

    private int Say(string method, JsonObject parameters)
    {
        int id = ++_said;
        byte[] message = JsonSerializer.SerializeToUtf8Bytes(new JsonObject { ["id"] = id, ["method"] = method, ["params"] = parameters });
        _page.SendAsync(message, WebSocketMessageType.Text, endOfMessage: true, _patience.Token).GetAwaiter().GetResult();
        return id;
    }

    /// <summary>Returns the next message that matches the predicate, discarding earlier messages.</summary>
    private JsonNode Hear(Func<JsonNode, bool> isWanted)
    {
        while (true)
        {
            using var message = WebSocketStream.CreateReadableMessageStream(_page);
            if (JsonNode.Parse(message) is { } heard && isWanted(heard))
            {
                return heard;
            }
        }
    }
}
