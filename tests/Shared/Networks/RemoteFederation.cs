using System.Text.Json;
using FedActors.Network.Identity;

namespace Shared.Networks;

/// <summary>A seed node and sites on separate hosts. See <see cref="NetworkNamespace.Unavailable"/>.</summary>
internal sealed class RemoteFederation : IDisposable
{
    private const string Address = $"https://{RemoteSite.ServerAddress}:7443";

    private readonly TestFederation _kits = new();
    private readonly NetworkNamespace _server = new();
    private readonly Func<string, string> _programOf;
    private readonly string _operator;

    /// <param name="programOf">Returns the path of a project's built program.</param>
    public RemoteFederation(Func<string, string> programOf)
    {
        _programOf = programOf;
        _server.Configure($"{RemoteSite.HostSetup}; ip address add {RemoteSite.ServerAddress} dev lo");
        _operator = _kits.Issue(new IssueOrder { Role = PeerRole.Operator, Name = "olga" }, Address);
        Seed = new RemoteProcess(
            _server, programOf("FedActors.Seed"), _kits.Seed("seed-1", RemoteSite.ServerAddress), "seed-node.log.format=json");
    }

    public RemoteProcess Seed { get; }

    public List<RemoteSite> Sites { get; } = [];

    public List<RemoteProcess> Nodes { get; } = [];

    public string Store => $"sqlite:{Path.Combine(_kits.KitOf("seed-1"), "store")}";

    /// <summary>Returns a path in a directory that is deleted with the federation.</summary>
    public string PathOf(string name) => Path.Combine(_kits.Path, name);

    /// <summary>Starts the node of a site with a generated table, whose label is the column "outcome".</summary>
    public void AddSite(string name, LineQuality line, params IEnumerable<string> settings)
    {
        string table = PathOf($"{name}.csv");
        var random = new Random(Sites.Count);
        File.WriteAllLines(table, Enumerable.Range(0, 200).Select(_ => (A: random.Next(100), B: random.Next(100)))
            .Select(row => $"{row.A},{row.B},{(row.A * row.B > 1500 + random.Next(1000) ? "yes" : "no")}")
            .Prepend("a,b,outcome"));
        Sites.Add(new RemoteSite(_server, Sites.Count, line));
        string kit = _kits.Issue(new IssueOrder { Role = PeerRole.Node, Name = name }, Address);
        Nodes.Add(new RemoteProcess(Sites[^1].Host, _programOf("FedActors.Node"), kit,
            ["node.log.format=json", "data.source=csv", $"data.csv.file=\"{table}\"", .. settings]));
    }

    /// <summary>Runs a command on the server.</summary>
    public string Command(IEnumerable<string> arguments, TimeSpan? timeMax = null) =>
        NetworkNamespace.Run(_server.Command(["dotnet", _programOf("FedActors.Cli"), .. arguments]), timeMax);

    /// <summary>Runs an operator's command on the server.</summary>
    public JsonElement Ask(IEnumerable<string> arguments, TimeSpan? timeMax = null) =>
        JsonElement.Parse(Command([.. arguments, "--kit", _operator, "--json"], timeMax));

    public void Dispose()
    {
        Nodes.ForEach(node => node.Dispose());
        Seed.Dispose();
        Sites.ForEach(site => site.Dispose());
        _server.Dispose();
        _kits.Dispose();
    }
}
