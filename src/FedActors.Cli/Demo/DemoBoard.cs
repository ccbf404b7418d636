using Spectre.Console;
using Spectre.Console.Rendering;
using Table = Spectre.Console.Table;

namespace FedActors.Cli.Demo;

/// <summary>What the demo's processes have said, put together. Safe for many threads.</summary>
internal sealed class DemoBoard
{
    private const int NewsMax = 200;
    private const double RoundLineSeconds = 0.5;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, DemoSite> _sites = [];
    private readonly List<string> _news = [];
    private readonly Func<double> _seconds;
    private Dictionary<string, string> _cluster = [];
    private double _roundSaidAt = double.MinValue;
    private double? _trainingSince;
    private bool _isClosed;
    private readonly TaskCompletionSource<string> _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public DemoBoard(Func<double> seconds) => _seconds = seconds;

    public Action<string>? Said { get; set; }

    public Task<string> Ended => _ended.Task;

    public int Round { get; private set; }

    /// <summary>The part of the run's time that is over, from 0 to 1.</summary>
    public double Trained => _trainingSince is { } since ? Math.Min(1, (_seconds() - since) / DemoFederation.Training.TotalSeconds) : 0;

    public double? Accuracy { get; private set; }

    public double? Loss { get; private set; }

    public string? Model { get; private set; }

    public string? Address { get; private set; }

    public IReadOnlyList<DemoSite> Sites => _gate.Read<IReadOnlyList<DemoSite>>(() => [.. _sites.Values]);

    public IReadOnlyList<string> Last(int count) => _gate.Read<IReadOnlyList<string>>(() => [.. _news.TakeLast(count)]);

    public void Start(string site) => Set(site, row => row with { State = "starting" });

    public void Kill(string site) => Set(site, row => row with { State = "killed" });

    public void SeeCluster(IReadOnlyList<ClusterRow> members)
    {
        string[] news = [.. members.Where(member => member.Status is "up" or "away" && _cluster.GetValueOrDefault(member.Name) != member.Status)
            .GroupBy(member => member.Status, member => member.Name).Select(group => $"cluster: {Names([.. group])} {(group.Count() == 1 ? "is" : "are")} {group.Key}")];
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

    /// <summary>The story has been told: what processes still say while they stop is no news.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
        }
    }

    public void HearSeed(JsonElement line)
    {
        string happened = Text(line, "event") ?? "";
        switch (happened)
        {
            case "serving": Address = Text(line, "address"); break;
            case "round":
                (Round, _trainingSince) = ((int)(Number(line, "round") ?? 0), _trainingSince ?? _seconds());
                (Accuracy, Loss) = (Number(line, "accuracy"), Number(line, "loss"));
                if (_seconds() - _roundSaidAt >= RoundLineSeconds)
                {
                    _roundSaidAt = _seconds();
                    Say($"round {Round,3}  accuracy {Figures.Percent(Accuracy)}  loss {Figures.Loss(Loss)}  {Number(line, "counted")} of {Number(line, "asked")} nodes counted{Missing(line)}");
                }

                break;
            case "joined" or "left" or "resumed" or "round-failed" or "stepped-down" or "aggregator-failed" or "store-lost" when !_ended.Task.IsCompleted: Say($"seed: {Text(line, "text")}"); break;
            case "run-ended":
                (Round, Model) = ((int)(Number(line, "rounds") ?? Round), Text(line, "model"));
                _ended.TrySetResult(Text(line, "detail") ?? "");
                break;
        }
    }

    public void HearNode(string site, JsonElement line)
    {
        switch (Text(line, "event"))
        {
            case "started": Set(site, row => row with { Examples = (int)(Number(line, "examples") ?? 0), State = "connecting" }); break;
            case "connected": Set(site, row => row with { State = "training" }); break;
            case "disconnected": Set(site, row => row with { State = "connecting" }); break;
            case "task":
                bool isCounted = Text(line, "answer") == "Counted";
                Set(site, row => row with { State = "training", Counted = row.Counted + (isCounted ? 1 : 0), Seconds = Number(line, "seconds") ?? row.Seconds });
                break;
        }
    }

    private static string Missing(JsonElement line)
    {
        double late = Number(line, "late") ?? 0, vanished = Number(line, "vanished") ?? 0;
        return $"{(late > 0 ? $", {late} late" : "")}{(vanished > 0 ? $", {vanished} vanished" : "")}";
    }

    private static string Names(string[] names) => names.Length == 1 ? names[0] : $"{string.Join(", ", names[..^1])} and {names[^1]}";

    private void Set(string site, Func<DemoSite, DemoSite> change, bool evenIfKilled = false)
    {
        lock (_gate)
        {
            DemoSite row = _sites.GetValueOrDefault(site) ?? new DemoSite(site);
            _sites[site] = row.State == "killed" && !evenIfKilled ? row : change(row);
        }
    }

    private static string? Text(JsonElement line, string name) => line.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;

    private static double? Number(JsonElement line, string name) => line.TryGetProperty(name, out JsonElement value) && value.ValueKind == JsonValueKind.Number ? value.GetDouble() : null;
}

/// <summary>A node of the demo as its row shows it.</summary>
internal sealed record DemoSite(string Name)
{
    public string State { get; init; } = "starting";

    public string Cluster { get; init; } = "-";

    public int Examples { get; init; }

    public int Counted { get; init; }

    public double? Seconds { get; init; }
}

/// <summary>Shows the demo: a table that is redrawn on a terminal, lines in a pipe, nothing where JSON is wanted.</summary>
internal sealed class DemoDisplay(Screen screen, DemoBoard board)
{
    private const int NewsShown = 8, BarColumns = 40;

    public TResult Show<TResult>(Func<TResult> work)
    {
        switch (screen.Progress)
        {
            case ProgressKind.Lines:
                board.Said = line => Console.Out.WriteLine(Screen.Printable(line));
                return work();
            case ProgressKind.Live: return Screen.DrawWhile(work, screen.ProgressConsole, Draw);
            default: return work();
        }
    }

    internal Rows Draw()
    {
        int filled = (int)(BarColumns * board.Trained);
        Table table = new Table().Border(TableBorder.Simple);
        foreach (string head in (string[])["node", "examples", "state", "cluster", "counted", "a round takes"])
        {
            table.AddColumn(new TableColumn(head).RightAligned().NoWrap());
        }

        foreach (DemoSite site in board.Sites)
        {
            string colour = site.State switch { "training" => "green", "killed" => "red", _ => "yellow" };
            table.AddRow(site.Name, site.Examples > 0 ? $"{site.Examples}" : "-", $"[{colour}]{site.State}[/]", site.Cluster, $"{site.Counted}", site.Seconds is { } seconds ? Figures.Seconds(seconds) : "-");
        }

        List<IRenderable> lines =
        [
            new Markup($"[bold]demo[/]  round [bold]{board.Round}[/]   accuracy [bold]{Figures.Percent(board.Accuracy)}[/]   loss [bold]{Figures.Loss(board.Loss)}[/]   [grey]Ctrl-C stops[/]"),
            new Markup($"[green]{new string('━', filled)}[/][grey]{new string('─', BarColumns - filled)}[/]"),
            table,
        ];
        lines.AddRange(board.Last(NewsShown).Select(news => new Markup($"[grey]{Markup.Escape(Screen.Printable(news))}[/]").Overflow(Overflow.Ellipsis)));
        return new Rows(lines);
    }
}
