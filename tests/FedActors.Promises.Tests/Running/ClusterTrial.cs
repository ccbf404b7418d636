using System.Text.Json.Nodes;

namespace FedActors.Promises.Tests.Running;

/// <summary>
/// A run from <c>init</c> on a real cluster, for what only a node does. Checks that ask for the same run share it.
/// </summary>
internal sealed class ClusterTrial
{
    private const string RunName = Folder.RunName;
    private const int SiteCount = 3, WaitSeconds = 5;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    private static readonly Memo<ClusterTrial> Prepared = new(), Done = new();

    private readonly string _folder;

    /// <param name="absent">The number of further sites, whose nodes never start.</param>
    private ClusterTrial(Kind kind, Problem problem, string[] settings, int absent = 0)
    {
        Problem = problem with { Sites = problem.Sites[..SiteCount] };

        // Automatic pacing follows the clock, so the model would depend on the machine's load.
        string[] pacing = kind.Method is null ? ["--set", "run.deadline=10m"] : [];
        string[] options = ["--port", $"{FreePorts.Take()}", .. pacing, .. settings];
        _folder = Folder.Create(kind, problem, problem.Sites.Take(SiteCount + absent), options).Path;
    }

    public Problem Problem { get; }

    /// <summary>The folder with all that the operator has fetched, and the seed node's log.</summary>
    public string Received => $"{_folder}/received";

    public string ModelFile => $"{Received}/model.safetensors";

    public JsonNode Results => JsonNode.Parse(File.ReadAllText($"{Received}/results.json"))!;

    /// <summary>The folder with the report of <c>simulate</c> on the same federation.</summary>
    public string Rehearsal => field ??= Rehearse();

    /// <param name="settings">Further options of <c>init</c>.</param>
    public static ClusterTrial Run(Kind kind, Problem problem, params string[] settings) =>
        Done.Get($"{kind.Name} on {problem.Name}", () => Prepare(kind, problem, settings).Train());

    /// <summary>Returns the federation without starting its cluster, for its <see cref="Rehearsal"/>.</summary>
    public static ClusterTrial Prepare(Kind kind, Problem problem, params string[] settings) =>
        Prepared.Get($"{kind.Name} on {problem.Name}", () => new ClusterTrial(kind, problem, settings));

    public static ClusterTrial RunWithAbsentSite(Kind kind, Problem problem) => Done.Get(
        $"{kind.Name} on {problem.Name} with an absent site",
        () => new ClusterTrial(kind, problem, ["--set", $"run.wait-max={WaitSeconds}s"], absent: 1)
            .TrainWithout(problem.Sites[SiteCount].Name));

    /// <summary>Starts the cluster again, and returns the results of a run that only scores the saved model.</summary>
    public JsonNode ScoreAtSites()
    {
        using HostedCluster cluster = Start();
        string[] settings = ["--set", "name=scores", "--set", "run.rounds=0", "--set", $"model.from=\"{ModelFile}\""];
        cluster.Ask(["start", $"{_folder}/run.conf", .. settings]).RequireSuccess(Reason.Refused);
        return JsonNode.Parse(
            cluster.Ask("results", "--run", "scores", "--wait", "--json").RequireSuccess(Reason.NoScore).Output)!;
    }

    /// <summary>Returns each site's entry in <c>site results</c>. Nodes that were stopped too early start again.</summary>
    public JsonNode[] ListSiteModels()
    {
        Steward[] sites = [.. Problem.Sites.Select(site => new Steward(_folder, site.Name))];
        using HostedCluster? cluster = sites.All(site => site.FindSettled(RunName) is not null) ? null : Start();
        return Array.ConvertAll(sites, site => site.AwaitModel(RunName));
    }

    public override string ToString() =>
        $"a cluster on {Problem.Name} ({Results["rounds"]} rounds; {Results["summary"]?.ToJsonString()})";

    private static void AwaitStatus(HostedCluster cluster, Func<JsonNode, bool> matches)
    {
        Command? status = null;
        bool Poll()
        {
            Task.Delay(PollInterval).Wait();
            status = cluster.Ask("status", "--run", RunName, "--json");
            return status.Code == 0 && JsonNode.Parse(status.Output)!["run"] is { } run && matches(run);
        }

        bool isReached = SpinWait.SpinUntil(Poll, WatchedProcess.Patience);
        Promise.Require(isReached, Reason.NoModel, $"The run does not reach the expected state: {status}");
    }

    private HostedCluster Start(HeldClock? waitClock = null) => new(_folder, Problem.Sites.Select(site => site.Name), waitClock);

    private ClusterTrial Train()
    {
        using HostedCluster cluster = Start();
        return FetchAll(cluster);
    }

    /// <summary>
    /// The limit also applies to nodes and trainers that are slow to start. It therefore expires only once, when the run waits
    /// for nobody but the absent site.
    /// </summary>
    private ClusterTrial TrainWithout(string absent)
    {
        var clock = new HeldClock();
        using HostedCluster cluster = Start(clock);

        // A new run is reported as waiting only after a few seconds.
        AwaitStatus(cluster, run => $"{run["lifecycle"]}" == "running");
        clock.Advance(TimeSpan.FromSeconds(WaitSeconds - 1));
        AwaitStatus(cluster, run => JsonNode.DeepEquals(run["waitsFor"]?["parties"], new JsonArray(absent)));
        clock.Advance(TimeSpan.FromSeconds(1));
        return FetchAll(cluster);
    }

    private ClusterTrial FetchAll(HostedCluster cluster)
    {
        Directory.CreateDirectory(Received);
        Command Fetch(params string[] arguments)
        {
            Command command = cluster.Ask([.. arguments, "--run", RunName, "--json"]);
            File.WriteAllText($"{Received}/{command.Name}.json", command.Output);
            File.WriteAllText($"{Received}/{command.Name}.txt", command.Errors);
            return command;
        }

        // A partial result has a model, although its commands fail. A run without a result can still export its initial model.
        Command results = Fetch("results", "--wait", "--to", Received);
        Promise.Require(results.Output is not "", Reason.NoModel, $"a cluster on {Problem.Name}: {results.DescribeExit()}");
        Command export = Fetch("model", "export", "--to", ModelFile);
        Promise.Require(File.Exists(ModelFile), Reason.NoModel, $"a cluster on {Problem.Name}: {export.DescribeExit()}");
        Fetch("status").RequireSuccess(Reason.NoModel);

        // Not every kind has these.
        Fetch("rounds");
        Fetch("sites");
        Fetch("data", "statistics");
        File.Copy(cluster.SeedLog, $"{Received}/seed.log");
        return this;
    }

    private string Rehearse()
    {
        string report = $"{_folder}/rehearsal";
        Command simulated = Command.Run("simulate", _folder, "--report", report, "--json").RequireSuccess(Reason.Refused);
        File.WriteAllText($"{report}/output.json", simulated.Output);
        return report;
    }
}
