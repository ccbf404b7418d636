using System.Text.Json;

namespace FedActors.EndToEnd.Tests;

/// <summary>A seed node without a run, and an operator who starts concurrent studies.</summary>
internal sealed class StudyCluster : IDisposable
{
    private int _started;

    /// <param name="seedSettings">Returns additional settings. Called before the seed node starts.</param>
    public StudyCluster(ClusterShape? shape = null, Func<Cluster, string[]>? seedSettings = null)
    {
        Cluster = new Cluster("", shape);
        Seed = Cluster.Seed(seedSettings?.Invoke(Cluster) ?? []);
        Kit = Cluster.Operator();
    }

    public Cluster Cluster { get; }

    public Site Seed { get; }

    public string Kit { get; }

    /// <summary>The name of the study that was started last.</summary>
    public string Run => $"study-{_started}";

    public string PathOf(string file) => Path.Combine(Path.GetDirectoryName(Cluster.RunFile)!, file);

    public string TableOf(int site) => PathOf($"table-{site}.csv");

    /// <summary>Starts a node whose configuration specifies only its table and no run settings.</summary>
    public Site Node(int site, params string[] settings) =>
        Cluster.Node(site, ["data.source=csv", $"data.csv.file=\"{TableOf(site)}\"", .. settings]);

    public void Start(string study, params int[] sites)
    {
        _started++;
        File.WriteAllText(PathOf("study.conf"),
            $"name = {Run}, run.sites = [{string.Join(", ", sites.Select(site => $"node-{site}"))}]\n{study}");
        OperatorCommand.Ask("start", PathOf("study.conf"), "--now", "--kit", Kit);
    }

    /// <summary>Waits for the last study to end and returns the seed node's log message about it.</summary>
    public string End() => Cluster.Log.Until(
        $"the end of {Run}", line => line.Who == Seed && line.Event == "run-ended" && line.Text("run") == Run).Sentence;

    public JsonElement Result() => OperatorCommand.Ask("results", "--run", Run, "--wait", "--kit", Kit);

    public void Dispose() => Cluster.Dispose();
}
