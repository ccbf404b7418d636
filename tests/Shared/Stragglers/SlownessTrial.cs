using FedActors.Core.Clients;
using FedActors.Core.Execution;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Pacing;
using FedActors.Core.Randomness;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;

namespace Shared.Stragglers;

/// <summary>
/// Draws unlike sites, a model, a fault of the first site and perhaps a pause of the seed node, and plays them in the simulator.
/// The real <see cref="TaskMeter"/> times each client, and the real account names the cause. The simulator has no processor, so
/// the wait for a core is drawn, and not measured.
/// </summary>
internal sealed class SlownessTrial
{
    private const int Rows = 64, Rounds = 30, Features = 16, Classes = 4;

    private static readonly TimeSpan ReportInterval = TimeSpan.FromMilliseconds(500);

    private static readonly string[] Pacings =
        ["deadline = auto", "deadline = 4s", "deadline = 4s, late = carry", "deadline = 1h", "deadline = auto, late = refuse"];

    private static readonly SlowCause?[] Faults = [SlowCause.Training, SlowCause.Link, SlowCause.BusyMachine, null];
    private static readonly int[] Widths = [4, 64, 1024];

    private readonly int _seed, _sites, _hidden;
    private readonly SeededRandom _random;
    private readonly double _factor, _faultFrom;
    private readonly Dictionary<ClientMachine, TaskMeter> _meters = [];
    private readonly List<SlowCause> _named = [];
    private readonly SortedSet<string> _blamed = new(StringComparer.Ordinal);

    public SlownessTrial(int seed)
    {
        _seed = seed;
        _random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.Membership);
        Fault = Faults[seed % Faults.Length];
        (_sites, _hidden, _factor) = (3 + _random.NextInt(6), Widths[_random.NextInt(Widths.Length)], Draw(6, 20));
        _faultFrom = _random.NextBool(0.5) ? 0 : Math.Round(Draw(3, 10));
        HasPause = _random.NextBool(0.5);
    }

    /// <summary>What slows the first site down; null if it is healthy.</summary>
    public SlowCause? Fault { get; }

    public bool HasPause { get; }

    /// <summary>The first site's cause after each commit at which it was a straggler.</summary>
    public IReadOnlyList<SlowCause> Named => _named;

    /// <summary>The healthy sites that had any incident, at any commit.</summary>
    public IReadOnlyCollection<string> Blamed => _blamed;

    /// <summary>Whether the site was called a straggler, and the last cause shown for it was the drawn one.</summary>
    public bool IsRight => _named is [.., var last] && last == Fault;

    private string Pacing => Pacings[_seed / Faults.Length % Pacings.Length];

    public override string ToString() =>
        $"random seed {_seed}, {Fault} x{_factor:0}, {Pacing}, {(HasPause ? "with" : "no")} pause: named "
        + $"[{string.Join(", ", _named.CountBy(cause => cause))}], blamed [{string.Join(", ", _blamed)}]";

    public SlownessTrial Play()
    {
        Scenario scenario = DrawScenario();
        using var cluster = new SimulatedCluster(scenario.Task, scenario.Cluster, []);
        SimulatedRun run = cluster.FirstRun;
        var log = new RunLog(() => 0);
        RunRecorder.Record(run, log, text => text);
        run.Stepped = (client, input, effects) => FindMeter(cluster, client).Observe(input, client.Phase, effects);
        run.Observed += (_, _, happened) => Look(happened, log.Sites.Fleet, scenario);
        void Report()
        {
            foreach ((ClientMachine client, TaskMeter meter) in _meters)
            {
                Slowness.Record(log.Sites.Fleet, scenario.Run, client.Client.Value, meter.List());
            }

            cluster.Loop.After(ReportInterval, Report);
        }

        cluster.Start();
        cluster.Loop.After(ReportInterval, Report);
        cluster.Run(TimeSpan.FromHours(2), () => log.Sites.Fleet.Rounds >= Rounds);
        return log.Sites.Fleet.Rounds >= Rounds ? this : throw new InvalidOperationException($"{this}: the run has stalled");
    }

    private double Draw(double least, double most) => least + ((most - least) * _random.NextDouble());

    private void Look(RunEvent happened, FleetEstimate fleet, Scenario scenario)
    {
        if (happened is not RunEvent.RoundCommitted)
        {
            return;
        }

        var account = new ParticipationReport(fleet, scenario.Run, site => $"site-{site}") { Machines = MachineView.Shown };
        foreach (SiteShare site in account.Shares([]) ?? [])
        {
            if (site.Centre == 0 && Fault is not null)
            {
                _named.AddRange(site.SlowCause is { } cause ? [cause] : []);
            }
            else if (site.Events is not null || site.Finding is not null)
            {
                _blamed.Add($"{site.Name} {SiteEvents.NameKinds(site)} {site.Cause}");
            }
        }
    }

    private TaskMeter FindMeter(SimulatedCluster cluster, ClientMachine client)
    {
        Instant Now() => new(cluster.Loop.Microseconds);
        Func<CoreWait?> WatchTraining()
        {
            Instant began = Now();
            bool isBusy = client.Client.Value == 0 && Fault == SlowCause.BusyMachine && began.Microseconds >= 1e6 * _faultFrom;

            // Every machine does other work too.
            double share = isBusy ? 1 - (Draw(1, 1.5) / _factor) : Draw(0, 0.2);
            return () => new CoreWait(share * (Now() - began).TotalSeconds, share * 0.004);
        }

        return _meters.GetValueOrDefault(client) ?? (_meters[client] = new TaskMeter(Now, WatchTraining));
    }

    private Scenario DrawScenario()
    {
        string pause =
            FormattableString.Invariant($"{{ at = {Draw(2, 25):0.0}s, kind = seed-pause, duration = {Draw(2, 60):0.0}s }}");
        string[] settings =
        [
            $"seed = {_seed}", $"model {{ kind = mlp, hidden = [{_hidden}] }}", "training { epochs = 1, batch-size = 4 }",
            $"data {{ source = blobs, centres = {_sites} }}",
            $"data.blobs {{ examples = {Rows}, features = {Features}, classes = {Classes}, test-examples = 10 }}",
            $"run {{ rounds = {Rounds + 1}, cohort = all, uploads-min = 2, members-min = {_sites}, {Pacing} }}",
            $"fleet.sites = [{string.Join(", ", Enumerable.Range(0, _sites).Select(DrawSite))}]",
            $"faults.script = [{(HasPause ? pause : "")}]",
        ];
        string file = Path.GetTempFileName();
        try
        {
            File.WriteAllLines(file, settings);
            return Scenario.Load(file, new ScenarioOverrides());
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>A healthy site trains for 0.7 to 1.3 s, and its links differ tenfold.</summary>
    private string DrawSite(int site)
    {
        (double speed, double download, double upload) = (Rows / Draw(0.7, 1.3), Draw(2e6, 2e7), Draw(1e6, 1e7));
        string slowdown = "";
        if (site == 0 && Fault == SlowCause.Link)
        {
            double bytes = sizeof(float) * (Features + Classes + 1) * _hidden, uploadShare = Draw(0.1, 0.9);
            (download, upload) = (bytes / (_factor * (1 - uploadShare)), bytes / (_factor * uploadShare));
        }
        else if (site == 0 && Fault is not null)
        {
            slowdown = FormattableString.Invariant($", slowdowns = [\"{_faultFrom}s.. x{_factor:0.0}\"]");
        }

        return FormattableString.Invariant(
            $"{{ name = site-{site}, speed = {speed:0}, download = {download:0}, upload = {upload:0}{slowdown} }}");
    }
}
