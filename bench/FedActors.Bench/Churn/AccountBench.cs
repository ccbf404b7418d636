using FedActors.Bench.Harness;
using FedActors.Core.Metrics;
using FedActors.Core.Pacing;
using FedActors.Core.Randomness;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Churn;

/// <summary>Injects drawn faults into equally fast sites, and compares the result's account with them.</summary>
internal static class AccountBench
{
    private const int Scenarios = 200, QuickScenarios = 40;

    private static readonly string[] Pacings =
    [
        "deadline = auto", "deadline = 3s", "deadline = 3s, late = carry", "deadline = 8s", "deadline = auto, late = refuse",
    ];

    private enum Injected { Slowness, Crash, Outage, Departure, Cut, Newcomer }

    public static void Run(BenchReport report)
    {
        int affecting = 0, named = 0, calledSlow = 0, scenarios = report.IsQuick ? QuickScenarios : Scenarios;
        for (int seed = 1; seed <= scenarios; seed++)
        {
            foreach ((Injected? fault, bool hasMissed, SiteShare site) in Play(seed))
            {
                bool isRight = fault is { } kind && IsNamed(kind, site);
                bool isFalseAlarm = fault != Injected.Slowness && IsCalledSlow(site);
                affecting += fault is not null && hasMissed ? 1 : 0;
                named += isRight && hasMissed ? 1 : 0;
                calledSlow += isFalseAlarm ? 1 : 0;
                if (isFalseAlarm || (fault is not null && hasMissed && !isRight))
                {
                    report.Progress($"random seed {seed}, {site.Name}, {fault}: {string.Join("; ", SiteEvents.Lines([site]))}");
                }
            }
        }

        report.Ours($"injected faults that affected a round, in {scenarios} scenarios", affecting, "faults");
        report.Ours("named with the right site and cause", 100.0 * named / affecting, "%", atLeast: 98);
        report.Ours("fast sites that are called slow", calledSlow, "sites", atMost: 0);
    }

    /// <summary>A slow site always affects the rounds. Another one does if a committed round lacks its update.</summary>
    private static IEnumerable<(Injected? Fault, bool HasMissed, SiteShare Site)> Play(int seed)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.Membership);
        int sites = 7 + random.NextInt(6);
        Injected[] faults = [.. Enumerable.Range(0, 1 + random.NextInt(3)).Select(_ => (Injected)random.NextInt(6))];
        int founders = sites - faults.Count(fault => fault == Injected.Newcomer);
        List<string> fleet = [], script = [];
        for (int site = 0; site < sites; site++)
        {
            (string machine, string? line) = site < faults.Length ? Describe(faults[site], site, random) : ("speed = 200", null);
            fleet.Add($"{{ name = site-{site}, {machine} }}");
            script.AddRange(line is null ? [] : [line]);
        }

        string[] settings =
        [
            $"seed = {seed}", $"data {{ source = blobs, centres = {sites}, blobs.examples = 200 }}", "training.epochs = 1",
            $"run {{ rounds = 60, cohort = all, uploads-min = 2, members-min = {founders} }}",
            $"run {{ {Pacings[seed % Pacings.Length]} }}",
            $"fleet.sites = [{string.Join(", ", fleet)}]", $"faults.script = [{string.Join(", ", script)}]",
        ];
        var log = new RunLog(() => 0);
        RunSummary run = Simulate(settings, log);
        return run.Centres!.Participation!.Select(site =>
        {
            Injected? fault = site.Centre < faults.Length ? faults[site.Centre] : null;
            return (fault, fault == Injected.Slowness || log.Participation.Of(site.Centre).Counted < run.CommittedRounds, site);
        });
    }

    private static RunSummary Simulate(string[] settings, RunLog log)
    {
        string file = Path.GetTempFileName();
        try
        {
            File.WriteAllLines(file, settings);
            return ScenarioRun.Run(Scenario.Load(file, new ScenarioOverrides()), log, CancellationToken.None).Summary;
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Returns a site's settings and its line of <c>faults.script</c>.</summary>
    private static (string Machine, string? Line) Describe(Injected fault, int site, SeededRandom random)
    {
        (int at, int duration) = (3000 + random.NextInt(17_000), 4000 + random.NextInt(30_000));
        string Script(string kind) => $"{{ at = {at}ms, kind = {kind}, site = site-{site}, duration = {duration}ms }}";
        return fault switch
        {
            Injected.Slowness => ($"speed = {10 + random.NextInt(40)}", null),
            Injected.Crash => ("speed = 200", Script("centre-crash")),
            Injected.Outage => ($"speed = 200, outages = [\"{at}ms..\"]", null),
            Injected.Departure => ("speed = 200", Script("centre-leave")),
            Injected.Cut => ("speed = 200", Script("centre-cut")),
            _ => ($"speed = 200, joins = {at}ms", null),
        };
    }

    private static bool IsNamed(Injected fault, SiteShare site) => (site.Events ?? []).Any(each => fault switch
    {
        Injected.Slowness => each.Kind == IncidentKind.Straggler,
        Injected.Cut => each.Kind == IncidentKind.Silent || each.Cause is IncidentCause.Interruption or IncidentCause.LongSilence,
        Injected.Newcomer => each.Kind == IncidentKind.Joined,
        Injected.Departure => each.Cause == IncidentCause.Goodbye,
        _ => each.Cause is IncidentCause.Crash or IncidentCause.Disconnection or IncidentCause.LongSilence,
    });

    private static bool IsCalledSlow(SiteShare site) =>
        site.Cause == "computing" || (site.Events ?? []).Any(each => each.Kind == IncidentKind.Straggler);
}
