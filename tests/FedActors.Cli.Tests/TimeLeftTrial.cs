using FedActors.Configuration.Declarations;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Metrics;
using FedActors.Core.Rounds;
using FedActors.Hocon;
using FedActors.Reports.Tabular.Studies;
using FedActors.Runs.Messages;
using FedActors.Runs.Tabular;
using FedActors.Simulation.Cluster;
using FedActors.Simulation.Scenarios;
using FedActors.Simulation.Workloads;

namespace FedActors.Cli.Tests;

/// <summary>Simulates <c>auto</c> on a drawn table with a join, a thin link or both, and notes the time left.</summary>
internal sealed class TimeLeftTrial(int seed)
{
    private const int Sites = 4;

    private readonly Random _random = new(seed);

    private bool HasJoin => seed % 3 != 0;

    private bool HasThinLink => seed % 3 != 1;

    /// <summary>Returns the time left that was stated at half-time, over the true one; null if it was withheld.</summary>
    public double? Play()
    {
        using var directory = new WorkDirectory();
        ConfigSection root = ConfigurationLoader.Load(WriteRunFile(directory), []);
        using var file = new StudyFile(root, new ScenarioOverrides { Threads = 1 }, SettingPlace.Simulate, MessageSink.None);
        ClusterOptions world = ScenarioReader.ReadForQueries(root, file.Options, directory.Path) with { SkipsPairMasks = true };
        StudyRehearsal study = file.Agree(HasJoin ? new LateSites([$"s{Sites - 1}"], WereExpected: false) : null);
        ClientId[] founders = [.. Enumerable.Range(0, study.Study.Sites.Count).Select(site => new ClientId(site))];
        var computation = new SimulatedComputation(study.Source, Sites, study.FindAnswerer, study.Study.IsMasked)
        {
            Names = study.Names, RowsOf = study.CountRows, HasFollowUps = true, Core = [],
            Founders = HasJoin ? founders : null, Newcomers = HasJoin ? [new ClientId(Sites - 1)] : [],
        };

        using var cluster = new SimulatedCluster(computation.ToTask(), FleetReader.Place(world, Sites, study.Names));
        var clock = new OutlookClock(new VirtualTime(cluster));
        List<(double At, TimeLeft? Left)> stated = [];
        study.Foresee = outlook => stated.Add((cluster.Loop.Microseconds / 1e6, clock.Observe(outlook)));
        cluster.Start();
        cluster.Run(TimeSpan.FromDays(1), () => cluster.FirstRun.End is not null);
        Assert.True(cluster.FirstRun.End?.Reason == RunEndReason.TargetReached, cluster.FirstRun.End?.Detail);

        double end = cluster.Loop.Microseconds / 1e6;
        (double at, TimeLeft? left) = stated.Last(each => each.At <= end / 2);
        return left?.Seconds / (end - at);
    }

    private string WriteRunFile(WorkDirectory directory)
    {
        (int columns, int rows, int classes) = ((int)Draw(3, 10), (int)Draw(100, 1200), _random.GetItems([0, 2, 2, 3], 1)[0]);
        double[] weights = [.. Enumerable.Range(0, columns).Select(column => Draw(0.3, 3) / (1 + column))];
        (double interaction, double noise) = (_random.Next(3) * Draw(0.5, 2), Draw(0.3, 2));
        string DrawRow(double shift)
        {
            double[] cells = [.. weights.Select(_ => shift + DrawNormal())];
            double score = cells.Zip(weights, (cell, weight) => cell * weight).Sum()
                + (interaction * cells[0] * Math.Sin(2 * cells[1])) + (noise * DrawNormal());
            string label = classes == 0 ? $"{score:F2}" : $"k{Math.Clamp(Math.Floor(score + (classes / 2.0)), 0, classes - 1)}";
            return string.Concat(cells.Select(cell => $"{cell:F2},")) + label;
        }

        string header = string.Concat(weights.Select((_, column) => $"x{column},")) + "y";
        foreach (int site in Enumerable.Range(0, Sites))
        {
            double shift = 0.3 * DrawNormal();
            File.WriteAllLines(directory[$"s{site}.csv"], [header, .. Enumerable.Range(0, rows).Select(_ => DrawRow(shift))]);
        }

        // A query takes about half a second without faults, and the run a minute.
        string join = HasJoin ? $"joins = {Draw(5, 45):F1}s, speed = {rows * Draw(1, 4):F0}" : "";
        string link = HasThinLink ? $"upload = {Draw(5e3, 2e5):F0}" : "";
        string fleet = _random.Next(2) == 0 || !HasJoin || !HasThinLink
            ? $"{{ name = s3, {string.Join(", ", new[] { join, link }.Where(each => each != ""))} }}"
            : $"{{ name = s0, {link} }}, {{ name = s3, {join} }}";
        File.WriteAllText(directory["run.conf"], $$"""
            seed = {{seed}}
            model.kind = auto
            aggregation.encryption = none
            data { source = csv, label = y, regression = {{(classes == 0 ? "true" : "false")}}, test-share = 0.1 }
            data.csv.files = [s0.csv, s1.csv, s2.csv, s3.csv]
            run { cohort = all, deadline = auto, uploads-min = 3, members-expected = {{(HasJoin ? Sites - 1 : Sites)}} }
            devices.compute.median = {{3 * rows}}
            fleet.sites = [{{fleet}}]
            """);
        return directory["run.conf"];
    }

    private double Draw(double least, double most) => least * Math.Pow(most / least, _random.NextDouble());

    private double DrawNormal() => Enumerable.Range(0, 12).Sum(_ => _random.NextDouble()) - 6;

    private sealed class VirtualTime(SimulatedCluster cluster) : TimeProvider
    {
        public override long TimestampFrequency => 1_000_000;

        public override long GetTimestamp() => cluster.Loop.Microseconds;
    }
}
