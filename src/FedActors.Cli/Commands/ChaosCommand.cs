using System.Diagnostics;

namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors chaos</c>: for each random seed, runs one simulation with randomly injected faults and checks the invariants.
/// </summary>
internal static class ChaosCommand
{
    private const int SeedsDefault = 200;

    private delegate ChaosSummary Simulate(
        Action<int, int> progress, Action<string>? describe, Func<double> wallSeconds, CancellationToken stop);

    public static Command Build()
    {
        Option<int?> seeds = Options.Count("--seeds", "The number of simulations, each with a different random seed. Default: "
            + $"{SeedsDefault}, or 1 with --seed.");
        Option<ulong?> seed = Options.Seed("The random seed of the first simulation. Without --seeds, only that simulation is "
            + "run, and its options and faults are printed.");
        Option<int?> runs = Options.Count(
            "--runs", $"The number of concurrent runs in each simulation, 1 to {ConcurrentWorlds.RunsMax}. By default, half of "
                + "the simulations have more than one run.");
        Option<bool> analyses = Options.Flag(
            "--analyses", "Run an analysis instead of training in every simulation. If neither this option nor --runs is "
                + "given, one simulation in eight runs an analysis.");
        Option<bool> lifecycle = Options.Flag(
            "--lifecycle", "Test the life cycle of runs instead of their rounds: submissions, site decisions, revocations, "
                + "commands and failovers.");
        Option<bool> pacing =
            Options.Flag("--pacing", "Use run.deadline = auto, and change deadline, quorum and pacing during each run.");
        Option<bool> followUps =
            Options.Flag("--follow-ups", "Run a computation that sends follow-up queries, as boosted trees do on a cluster.");
        Option<bool> masks = Options.Flag("--masks", "Train with narrow masks, and with updates that sometimes wrap the sum.");
        Option<bool> automatic = Options.Flag(
            "--automatic", "Train automatically on unlike sites that die, join late or are slow, with and without masks, and "
                + "judge the exported model on fresh rows.");
        Option<bool> changingSites = Options.Flag(
            "--changing-sites", "Run a computation whose sites die, join late or are slow, and check that no combination of its "
                + "sums isolates a site that has not agreed.");
        Option<bool>[] kinds = [analyses, lifecycle, pacing, followUps, masks, automatic, changingSites];
        return new DocumentedCommand("chaos", "Run the protocol under random faults and check that its invariants hold.",
            "fedactors chaos --seeds 1000", "fedactors chaos --seed 4711", "fedactors chaos --runs 1")
        {
            seeds, seed, runs, analyses, lifecycle, pacing, followUps, masks, automatic, changingSites, Options.Json,
        }.Does(parsed =>
        {
            int count = parsed.GetValue(seeds) ?? (parsed.GetValue(seed) is null ? SeedsDefault : 1);
            ulong first = parsed.GetValue(seed) ?? 1;
            if (first > (ulong)long.MaxValue - (ulong)(count - 1))
            {
                throw new UsageException($"--seed {first} with --seeds {count} exceeds {long.MaxValue}, the largest random "
                    + "seed; lower --seed or --seeds.");
            }

            if (parsed.GetValue(runs) > ConcurrentWorlds.RunsMax)
            {
                throw new UsageException($"--runs is {parsed.GetValue(runs)}, but a simulation must have 1 to "
                    + $"{ConcurrentWorlds.RunsMax} runs.");
            }

            if (parsed.GetValue(analyses) && parsed.GetValue(runs) is not null)
            {
                throw new UsageException("--runs applies only to training runs, but --analyses replaces training with an "
                    + "analysis; remove one of the two options.");
            }

            if (parsed.GetValue(lifecycle) && (parsed.GetValue(analyses) || parsed.GetValue(runs) is not null))
            {
                throw new UsageException("--lifecycle chooses its own runs; remove --runs and --analyses.");
            }

            if (parsed.GetValue(pacing)
                && (parsed.GetValue(lifecycle) || parsed.GetValue(analyses) || parsed.GetValue(runs) is not null))
            {
                throw new UsageException("--pacing simulates one training run; remove --lifecycle, --runs and --analyses.");
            }

            if (parsed.GetValue(followUps) && (parsed.GetValue(pacing) || parsed.GetValue(lifecycle) || parsed.GetValue(analyses)
                || parsed.GetValue(runs) is not null))
            {
                throw new UsageException(
                    "--follow-ups simulates one computation; remove --pacing, --lifecycle, --runs and --analyses.");
            }

            string[] given = [.. kinds.Where(parsed.GetValue).Select(kind => kind.Name)];
            if (given is [.., var last] && (given.Length > 1 || parsed.GetValue(runs) is not null))
            {
                throw new UsageException($"{last} chooses its own run; give only --seed or --seeds with it.");
            }

            return Run(
                first, count, parsed.GetValue(runs) is { } each ? ["--runs", $"{each}"] : given, parsed.WantsJson,
                (progress, describe, wall, stop) => ChaosRunner.Run(
                    first, count, progress, describe, wall, stop, runs: parsed.GetValue(runs),
                    computes: parsed.GetValue(analyses), lifecycle: parsed.GetValue(lifecycle), pacing: parsed.GetValue(pacing),
                    followUps: parsed.GetValue(followUps), masks: parsed.GetValue(masks), automatic: parsed.GetValue(automatic),
                    changingSites: parsed.GetValue(changingSites)));
        });
    }

    /// <param name="sameRuns">The options with which a replay draws the same worlds.</param>
    private static int Run(
        ulong first, int count, string[] sameRuns, bool wantsJson, Simulate simulate) => Session.Interruptible(stop =>
    {
        Screen screen = Screen.For(wantsJson);
        int done = 0;
        string Replay(ulong seed, params string[] more) => CommandText.Of(["chaos", "--seed", $"{seed}", .. more, .. sameRuns]);
        stop.SayGoodbye = () => screen.SayAfterAll(
            $"stopped; {done} of {count} simulations were run. To resume: "
            + $"{Replay(first + (ulong)done, "--seeds", $"{count - done}")}");
        long began = Stopwatch.GetTimestamp();
        double Wall() => Stopwatch.GetElapsedTime(began).TotalSeconds;
        int stride = Math.Max(1, count / 20);
        void Progress(int finished, int failed)
        {
            done = finished;
            if (!wantsJson && count > 1 && (finished % stride == 0 || finished == count))
            {
                Console.Out.WriteLine($"seeds {finished} of {count}  failed {failed}  {finished / Math.Max(Wall(), 1e-9):0} seeds/s");
            }
        }

        Action<string>? describe = count == 1 && !wantsJson ? text => Console.Out.WriteLine(Screen.Printable(text)) : null;
        ChaosSummary summary = simulate(Progress, describe, Wall, stop.Token);
        if (wantsJson)
        {
            Console.Out.WriteLine(JsonSerializer.Serialize(summary, ChaosJson.Default.ChaosSummary));
        }
        else
        {
            Print(summary, seed => Replay(seed));
        }

        if (stop.IsRequested && summary.Seeds < count)
        {
            stop.SayGoodbye();
            return ExitCode.Interrupted;
        }

        if (summary.Failures.Count > 0)
        {
            ErrorLine.Print($"{summary.Failures.Count} of {summary.Seeds} simulations violated an invariant; first violation: "
                + $"{summary.Failures[0].Invariant}. Replay it: {Replay(summary.Failures[0].Seed)}");
            return ExitCode.Failed;
        }

        return ExitCode.Done;
    });

    private static void Print(ChaosSummary summary, Func<ulong, string> replay)
    {
        foreach (ChaosFailure failure in summary.Failures)
        {
            Console.Out.WriteLine($"\nthe simulation with random seed {failure.Seed} violated {failure.Invariant}: "
                + $"{Screen.Printable(failure.Detail)}");
            Console.Out.WriteLine($"  faults needed to reproduce the failure ({failure.Faults.Count} of "
                + $"{failure.FaultsBefore}):");
            foreach (string fault in failure.Faults)
            {
                Console.Out.WriteLine($"    {Screen.Printable(fault)}");
            }

            Console.Out.WriteLine($"  replay: {replay(failure.Seed)}");
        }

        const string Prefix = FollowUpChecker.Counted;
        var counts = summary.FaultCounts.ToLookup(pair => pair.Key.StartsWith(Prefix, StringComparison.Ordinal));
        string faults = Faults(counts[false].ToDictionary());
        string followUps = Faults(counts[true].ToDictionary(pair => pair.Key[Prefix.Length..], pair => pair.Value));
        long spent = summary.FaultCounts.GetValueOrDefault("RunSpent");
        Console.Out.WriteLine($"\n{summary.Seeds} seeds from {summary.FirstSeed}: {summary.Seeds - summary.Failures.Count - spent} held, {summary.Failures.Count} failed; " +
            (spent == 0 ? "" : $"{spent} ended early because faults had spent their unmaskings; ") +
            $"{summary.Repeated} ran twice and gave the same state");
        Console.Out.WriteLine($"{summary.Rounds} rounds, {summary.Events} events, {Figures.Seconds(summary.VirtualSeconds)} of "
            + $"virtual time in {Figures.Seconds(summary.WallSeconds)} of real time, "
            + $"{summary.Seeds / Math.Max(summary.WallSeconds, 1e-9):0} seeds/s");
        Console.Out.WriteLine(faults.Length == 0 ? "no faults" : $"faults: {faults}");
        Console.Out.Write(followUps.Length == 0 ? "" : $"follow-ups: {followUps}\n");
    }

    /// <summary>Lists the injected faults with their counts, most frequent first.</summary>
    internal static string Faults(IReadOnlyDictionary<string, long> counts) => string.Join(", ", counts
        .Where(pair => pair.Value > 0 && pair.Key != "RunSpent")
        .OrderByDescending(pair => pair.Value).ThenBy(pair => pair.Key, StringComparer.Ordinal)
        .Select(pair => $"{pair.Value} x {Names.Kebab(pair.Key).Replace('-', ' ')}"));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(ChaosSummary))]
internal sealed partial class ChaosJson : JsonSerializerContext;
