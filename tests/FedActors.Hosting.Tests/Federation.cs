using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using FedActors.Core.Edges;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Shared;

namespace FedActors.Hosting.Tests;

/// <summary>
/// A seed node and nodes, each in a separate host within the test process. The run continues until the test stops it.
/// </summary>
/// <param name="seedRun">The seed node's run settings.</param>
/// <param name="nodeRun">The nodes' run settings.</param>
internal sealed class Federation(string seedRun = Federation.Trial, string nodeRun = Federation.Trial) : IAsyncDisposable
{
    public const string Trial = """
        name = trial
        run { rounds = 100000, cohort = 2, members-min = 2, uploads-min = 1 }
        model.kind = softmax
        data { source = blobs, centres = 2, blobs { features = 2, classes = 2, examples = 40, test-examples = 10 } }

        """;

    /// <summary>For the nodes of an endless run: ten rounds a second leave the processor idle while a test waits.</summary>
    public const string PacedTrial = Trial + "node.emulate.overhead = 100 ms\n";

    private readonly TestFederation _federation = new();
    private readonly List<IHost> _hosts = [];
    private readonly int _port = FreePorts.Take();

    /// <summary>The directory that contains the kits, each in kits/NAME.</summary>
    public string Directory => _federation.Path;

    /// <summary>The log lines of all hosts.</summary>
    public LineLog<string> Said { get; } = new();

    /// <summary>
    /// The warnings and errors of all hosts, except reconnection warnings, which a slow seed node causes on a busy machine.
    /// </summary>
    public ConcurrentQueue<string> Warned { get; } = new();

    /// <summary>
    /// Starts a seed node and waits until it is listening. A node that started earlier would log a connection warning.
    /// </summary>
    public async Task<IHost> SeedAsync(Action<FedActorsOptions> configure, Action<IServiceCollection>? others = null)
    {
        string kit = _federation.Seed("seed-1");
        File.WriteAllText(Path.Combine(kit, "seed.conf"), $"{seedRun}seed-node {{ listen = \"127.0.0.1:{_port}\", advertise = \"https://localhost:{_port}\" }}");
        IHost host = await StartAsync(services =>
        {
            others?.Invoke(services);
            services.AddFedActorsSeed(seed =>
            {
                seed.Kit = kit;
                configure(seed);
            });
        });
        await SaysAsync("serves https://");
        return host;
    }

    public Task<IHost> NodeAsync(string name, int number, Action<FedActorsOptions> configure, string? table = null)
    {
        string kit = _federation.Node(name, number);
        File.WriteAllText(Path.Combine(kit, "patients.csv"), table);
        File.WriteAllText(Path.Combine(kit, "run.conf"), nodeRun);
        File.WriteAllText(Path.Combine(kit, "node.conf"), $"include \"run.conf\"\nnode {{ seeds = [\"https://localhost:{_port}\"], membership = member }}");
        return AgainAsync(name, configure);
    }

    public Task<IHost> RestartSeedAsync() =>
        StartAsync(services => services.AddFedActorsSeed(seed => seed.Kit = _federation.KitOf("seed-1")));

    /// <summary>Returns the directory of an operator's kit.</summary>
    public string IssueOperator()
    {
        string kit = _federation.Operator();
        File.WriteAllText(Path.Combine(kit, "operator.conf"), $"operator.seeds = [\"https://localhost:{_port}\"]");
        return kit;
    }

    public void Revoke(string name) => _federation.Revoke(name);

    /// <summary>Starts a node whose host has additional services.</summary>
    public Task<IHost> NodeWithAsync(
        string name, int number, Action<IServiceCollection> add, Action<FedActorsOptions>? configure = null)
    {
        string kit = _federation.Node(name, number);
        File.WriteAllText(Path.Combine(kit, "node.conf"), $"{nodeRun}node.seeds = [\"https://localhost:{_port}\"]");
        return StartAsync(services => add(services.AddFedActorsNode(node =>
        {
            node.Kit = kit;
            configure?.Invoke(node);
        })));
    }

    /// <summary>
    /// Starts a node in a web application whose configuration names the kit. The dashboard is public at /training and forbidden
    /// at /closed.
    /// </summary>
    public async Task<WebApplication> WebAsync(string name, int number, ITrainer trainer, string data, params (string Name, string Value)[] settings)
    {
        string kit = _federation.Node(name, number);
        File.WriteAllText(Path.Combine(kit, "node.conf"), $"{nodeRun}{data}\nnode.seeds = [\"https://localhost:1\"]\n");
        WebApplicationBuilder builder = WebApplication.CreateBuilder();
        builder.Configuration.AddInMemoryCollection(settings.Append(("FedActors:Kit", kit)).Append(("FedActors:Node:Seeds:0", $"https://localhost:{_port}")).ToDictionary(setting => setting.Item1, setting => (string?)setting.Item2));
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders().AddProvider(new SaidLog(Said, Warned));
        builder.Services.AddFedActorsNode().AddScoped(_ => trainer);
        builder.Host.UseDefaultServiceProvider(provider => provider.ValidateScopes = true);
        WebApplication app = builder.Build();
        app.MapFedActorsPage("/training").AllowAnonymous();
        app.MapFedActorsPage("/closed");
        _hosts.Add(app);
        await app.StartAsync(TestContext.Current.CancellationToken);
        return app;
    }

    /// <summary>Restarts a node with its existing kit.</summary>
    public Task<IHost> AgainAsync(string name, Action<FedActorsOptions> configure) => StartAsync(services => services.AddFedActorsNode(node =>
    {
        node.Kit = _federation.KitOf(name);
        configure(node);
    }));

    /// <summary>Waits until a host has logged the text.</summary>
    public async Task SaysAsync(string text)
    {
        string? line = await Task.Factory.StartNew(
            () => Said.Await(said => said.Contains(text, StringComparison.Ordinal), WatchedProcess.Patience),
            TestContext.Current.CancellationToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        Assert.True(line is not null, $"nobody said '{text}'");
    }

    /// <summary>
    /// Returns the dashboard's data once it lists a site. A seed node that is slow to read its store answers without sites, and
    /// one that is slow to accept the connection causes a 502 response.
    /// </summary>
    public static async Task<JsonElement> PageAsync(HttpClient browser)
    {
        CancellationToken cancellation = TestContext.Current.CancellationToken;
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(2));
        while (true)
        {
            using HttpResponseMessage answer = await browser.GetAsync("/training/v1/page", cancellation);
            string text = await answer.Content.ReadAsStringAsync(cancellation);
            if (answer.StatusCode != HttpStatusCode.BadGateway)
            {
                Assert.Equal(HttpStatusCode.OK, answer.StatusCode);
                JsonElement told = JsonDocument.Parse(text).RootElement;
                if (told.GetProperty("sites").GetArrayLength() > 0)
                {
                    return told;
                }
            }

            Assert.False(patience.IsCancellationRequested, $"the dashboard lists no site: {text}");
            await Task.Delay(100, cancellation);
        }
    }

    /// <summary>Stops the nodes and then the seed node.</summary>
    public async Task StopAsync()
    {
        foreach (IHost host in Enumerable.Reverse(_hosts))
        {
            await host.StopAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _hosts.ForEach(host => host.Dispose());
        _federation.Dispose();

        // Thousands of rounds would hide the lines that explain a failure.
        TestContext.Current.TestOutputHelper?.WriteLine(string.Join('\n', Said.Where(said => !IsOfRound(said)).Concat(Said.Where(IsOfRound).TakeLast(3))));
    }

    private static bool IsOfRound(string said) => said.StartsWith("Information: round ", StringComparison.Ordinal) || said.Contains("the model of round", StringComparison.Ordinal);

    private async Task<IHost> StartAsync(Action<IServiceCollection> add)
    {
        HostApplicationBuilder builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders().AddProvider(new SaidLog(Said, Warned));
        add(builder.Services);
        IHost host = builder.Build();
        _hosts.Add(host);
        await host.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }

    private sealed class SaidLog(LineLog<string> said, ConcurrentQueue<string> warned) : ILoggerProvider, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            string line = $"{logLevel}: {formatter(state, exception)}";
            said.Add(line);
            if (logLevel >= LogLevel.Warning && eventId.Name is not ("not-connected" or "disconnected"))
            {
                warned.Enqueue(line);
            }
        }

        public void Dispose() => said.Add("the log ends");
    }
}
