namespace FedActors.Cli.Demo;

/// <summary>The demo's state, assembled from the log events of its processes. Thread-safe.</summary>
internal sealed class DemoBoard
{
    private const int NewsMax = 200;
    private const double RoundLineSeconds = 1;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, DemoSite> _sites = [];
    private readonly List<string> _news = [];
    private readonly Func<double> _seconds;
    private Dictionary<string, string> _cluster = [];
    private double? _trainingSince;
    private bool _isClosed;

    public DemoBoard(Func<double> seconds) => _seconds = seconds;

    public Action<string>? Said { get; set; }

    /// <summary>The run that is defined in the seed node's configuration.</summary>
    public DemoStudy First { get; } = new(DemoFederation.FirstRun);

    /// <summary>The concurrent run that the demo starts later.</summary>
    public DemoStudy Second { get; } = new(DemoFederation.SecondRun);

    public IReadOnlyList<DemoStudy> Studies => [First, Second];

    /// <summary>The elapsed fraction of the first run's training time, from 0 to 1.</summary>
    public double Trained =>
        _trainingSince is { } since ? Math.Min(1, (_seconds() - since) / DemoRun.TrainingMin.TotalSeconds) : 0;

    public string? Address { get; private set; }

    public IReadOnlyList<DemoSite> Sites => _gate.Read<IReadOnlyList<DemoSite>>(() => [.. _sites.Values]);

    public IReadOnlyList<string> Last(int count) => _gate.Read<IReadOnlyList<string>>(() => [.. _news.TakeLast(count)]);

    public void Start(string site) => Set(site, row => row with { State = "starting" });

    public void Kill(string site) => Set(site, row => row with { State = "killed" });

    /// <summary>Records each run's progress at the moment when the seed node is killed.</summary>
    public void KillSeed()
    {
        lock (_gate)
        {
            foreach (DemoStudy study in Studies)
            {
                (study.BeforeKill, study.ResumedAfter) = ((study.Round, study.Model), study.Round == 0 ? 0 : null);
            }
        }
    }

    public void SeeCluster(IReadOnlyList<ClusterRow> members)
    {
        string[] news = [.. members.Where(member =>
            member.Status is "up" or "away" && _cluster.GetValueOrDefault(member.Name) != member.Status)
            .GroupBy(member => member.Status, member => member.Name)
            .Select(group => $"cluster: {Names([.. group])} {(group.Count() == 1 ? "is" : "are")} {group.Key}")];
        _cluster = members.ToDictionary(member => member.Name, member => member.Status);
        foreach (DemoSite site in Sites)
        {
            Set(site.Name, row => row with { Cluster = _cluster.GetValueOrDefault(site.Name, "-") }, evenIfKilled: true);
        }

        Array.ForEach(news, Say);
    }

    public void Say(string news)
    {
        string line = $"{_seconds(),5:0.0} s  {news}";
        lock (_gate)
        {
            if (_isClosed)
            {
                return;
            }

            if (_news.Count == NewsMax)
            {
                _news.RemoveAt(0);
            }

            _news.Add(line);
            Said?.Invoke(line);
        }
    }

    /// <summary>Ignores further events, so that the processes' shutdown messages are not shown.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    public void HearSeed(JsonElement line)
    {
        DemoStudy study = StudyOf(line);
        lock (_gate)
        {
            switch (Text(line, "event"))
            {
                case "serving": Address = Text(line, "address"); break;
                case "round": HearRound(study, line); break;
                case "resumed" when Number(line, "round") is { } round:
                    study.Round = (int)round;
                    study.ResumedAfter ??= study.Round;
                    Say($"seed node: resuming run {study.Name} after round {round}");
                    break;
                case "joined" or "left" when study == Second: break;
                case "joined" or "left" or "round-failed" or "stepped-down" or "aggregator-failed" or "store-lost" when !study.Ended.IsCompleted:
                    Say($"seed node: {Text(line, "text")}");
                    break;
                case "run-ended":
                    (study.Round, study.Model) = ((int)(Number(line, "rounds") ?? study.Round), Text(line, "model"));
                    study.End(Text(line, "detail") ?? "", hasFailed: Text(line, "reason") == nameof(RunEndReason.Failed));
                    break;
            }
        }
    }

    public void HearNode(string site, JsonElement line)
    {
        // A node's row in the table counts the node's updates in both runs, but shows the node's state in the first run only.
        switch (Text(line, "event"))
        {
            case "started" or "connected" or "disconnected" when StudyOf(line) == Second: break;
            case "started": Set(site, row =>
                row with { Examples = (int)(Number(line, "examples") ?? 0), State = "connecting" }); break;
            case "connected": Set(site, row => row with { State = "training" }); break;
            case "disconnected": Set(site, row => row with { State = "connecting" }); break;
            case "task":
                bool isCounted = Text(line, "answer") is nameof(UpdateAnswer.Counted) or nameof(UpdateAnswer.CountedLate);
                Set(site, row => row with { State = "training", Counted = row.Counted + (isCounted ? 1 : 0),
                    Seconds = Number(line, "seconds") ?? row.Seconds });
                break;
        }
    }

    private DemoStudy StudyOf(JsonElement line) => Text(line, "run") == Second.Name ? Second : First;

    private void HearRound(DemoStudy study, JsonElement line)
    {
        _trainingSince ??= _seconds();
        (study.Round, study.Model) = ((int)(Number(line, "round") ?? 0), Text(line, "model"));
        (study.Accuracy, study.Loss) = (Number(line, "accuracy"), Number(line, "loss"));
        if (_seconds() - study.ShownAt >= RoundLineSeconds)
        {
            study.ShownAt = _seconds();
            Say($"{study.Name,-6}  round {study.Round,3}  accuracy {Figures.Percent(study.Accuracy)}  loss {Figures.Loss(study.Loss)}  "
                + $"{Number(line, "counted")} of {Number(line, "asked")} nodes counted{Missing(line)}");
        }
    }

    private static string Missing(JsonElement line)
    {
        double late = Number(line, "late") ?? 0, vanished = Number(line, "vanished") ?? 0;
        return $"{(late > 0 ? $", {late} late" : "")}{(vanished > 0 ? $", {vanished} vanished" : "")}";
    }

    private static string Names(string[] names) =>
        names.Length == 1 ? names[0] : $"{string.Join(", ", names[..^1])} and {names[^1]}";

    private void Set(string site, Func<DemoSite, DemoSite> change, bool evenIfKilled = false)
    {
        lock (_gate)
        {
            DemoSite row = _sites.GetValueOrDefault(site) ?? new DemoSite(site);
            _sites[site] = row.State == "killed" && !evenIfKilled ? row : change(row);
        }
    }

    private static string? Text(JsonElement line, string name) =>
        line.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;

    private static double? Number(JsonElement line, string name) =>
        line.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number ? value.GetDouble() : null;
}

/// <summary>One node's row in the demo's table.</summary>
internal sealed record DemoSite(string Name)
{
    public string State { get; init; } = "starting";

    public string Cluster { get; init; } = "-";

    public int Examples { get; init; }

    public int Counted { get; init; }

    public double? Seconds { get; init; }
}
