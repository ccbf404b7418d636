using System.Diagnostics;
using System.Globalization;
using FedActors.Bench.Harness;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Export;
using FedActors.Export.OpenTelemetry;
using FedActors.Export.Receivers;
using FedActors.Federation.Configuration;
using FedActors.Federation.InProcess;
using FedActors.Federation.Tasks;
using FedActors.Reports.Summaries;

namespace FedActors.Bench.Rounds;

/// <summary>
/// Measures the time that exporting to TensorBoard, MLflow and an OpenTelemetry collector adds to a round. Rounds with and
/// without export alternate within one run, so that background load affects both equally.
/// </summary>
internal static class ExportBench
{
    private const int TurnRounds = 30, TurnsQuick = 2, TurnsMost = 22, WarmRounds = 10, ReplayedQuick = 20, ReplayedMost = 180;

    // Exporters send pending data every five seconds.
    private static readonly TimeSpan LastDelivery = TimeSpan.FromSeconds(6);

    /// <summary>Runs the same rounds as <see cref="RoundBench"/>.</summary>
    public static void Run(BenchReport report)
    {
        using var pictures = new PictureFiles();
        using var receiver = new AnsweringServer();
        DirectoryInfo files = Directory.CreateTempSubdirectory("fedactors-bench-");
        int turns = report.IsQuick ? TurnsQuick : TurnsMost;
        List<string> settings = [$"run.rounds={WarmRounds + (turns * TurnRounds)}"];
        FederationOptions options = TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(Repository.Find(RoundBench.ScenarioFile), settings));
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT", receiver.Address);
        Environment.SetEnvironmentVariable("OTEL_EXPORTER_OTLP_PROTOCOL", "http/protobuf");
        var log = new RunLog(() => Stopwatch.GetTimestamp() / (double)Stopwatch.Frequency);
        var processor = new List<double>();
        var events = new List<(Instant Now, RunEvent Happened)>();
        var waits = new List<double> { 0 };
        double replayedTold;
        using (Telemetry.Start("fedactors-bench", () => "bench", Environment.GetEnvironmentVariable))
        using (RunExports exports = RunExports.Of(new ExportOptions { TensorBoard = files.FullName }, name => name == "MLFLOW_TRACKING_URI" ? receiver.Address : null, Console.Error.WriteLine))
        {
            exports.Begin(new ExportedRun { Options = options });
            log.Heard = (now, happened) =>
            {
                events.Add((now, happened));
                if (happened is RunEvent.RoundCommitted)
                {
                    processor.Add(Environment.CpuUsage.TotalTime.TotalSeconds);
                }

                if (IsTold(log.Rows.Count - (happened is RunEvent.RoundCommitted ? 1 : 0)))
                {
                    long began = Stopwatch.GetTimestamp();
                    exports.Observe(now, happened);
                    waits[^1] += Stopwatch.GetElapsedTime(began).TotalMilliseconds;
                    if (happened is RunEvent.RoundCommitted)
                    {
                        waits.Add(0);
                    }
                }
            };
            InProcessFederation.Run(options, FederatedTask.Create(options, pictures.Directory), new MemoryJournal(), new MemoryModelStore(), log, CancellationToken.None);

            // Replay the events at their original pace without training, whose time varies by more than the target. A new run
            // name makes the receivers treat the events as new.
            exports.Begin(new ExportedRun { Options = options with { Name = "replayed" } });
            replayedTold = Replay(events, exports.Observe, report.IsQuick ? ReplayedQuick : ReplayedMost);
        }

        double replayedUntold = Replay(events, (_, _) => { }, report.IsQuick ? ReplayedQuick : ReplayedMost);
        files.Delete(recursive: true);
        double[] wall = [.. log.Rows.Select(row => row.WallSeconds)];
        report.Ours("FedAvg round, exported to TensorBoard, MLflow and OpenTelemetry", Turns(wall).Average(turn => turn.Told), "s");
        report.Ours("FedAvg round without export", Turns(wall).Average(turn => turn.Untold), "s");
        double[] added = [.. Turns(wall).Select(turn => 100 * ((turn.Told / turn.Untold) - 1)).Order()];
        report.Ours("time that export adds to a round", added[added.Length / 2], "%", atMost: 2, note: string.Create(
            CultureInfo.InvariantCulture, $"median of {added.Length} pairs of {TurnRounds} rounds each, which range from {added[0]:0.0} to {added[^1]:0.0} %; {receiver.Requests} requests"));
        waits.Sort();
        report.Ours("time that a round is blocked by export", waits[waits.Count / 2], "ms", note: "median");
        double round = Turns([.. processor]).Average(turn => turn.Untold);
        report.Ours("processor time that export adds to a round", 100 * (replayedTold - replayedUntold) / round, "%", atMost: 2, note: string.Create(
            CultureInfo.InvariantCulture, $"replaying the events takes {1e3 * replayedTold:0.00} ms per round including the "
                + $"receivers, and {1e3 * replayedUntold:0.00} ms without export; a round takes {1e3 * round:0} ms"));
    }

    /// <returns>The processor time of this process for each round, in seconds.</returns>
    private static double Replay(List<(Instant Now, RunEvent Happened)> events, Action<Instant, RunEvent> observe, int rounds)
    {
        long began = Stopwatch.GetTimestamp();
        TimeSpan before = Environment.CpuUsage.TotalTime;
        foreach ((Instant now, RunEvent happened) in events.TakeWhile(each => each.Happened is not RunEvent.RoundStarted started || started.Plan.Round.Value <= rounds))
        {
            if (now - events[0].Now - Stopwatch.GetElapsedTime(began) is var wait && wait > TimeSpan.Zero)
            {
                Thread.Sleep(wait);
            }

            observe(now, happened);
        }

        Thread.Sleep(LastDelivery);
        return (Environment.CpuUsage.TotalTime - before).TotalSeconds / rounds;
    }

    /// <summary>
    /// Returns the time per round with and without export for each pair of intervals, given each round's end time.
    /// </summary>
    private static IEnumerable<(double Told, double Untold)> Turns(double[] ends)
    {
        for (int first = WarmRounds - 1; first + (2 * TurnRounds) < ends.Length; first += 2 * TurnRounds)
        {
            yield return ((ends[first + TurnRounds] - ends[first]) / TurnRounds, (ends[first + (2 * TurnRounds)] - ends[first + TurnRounds]) / TurnRounds);
        }
    }

    private static bool IsTold(int roundsBefore) => roundsBefore >= WarmRounds && (roundsBefore - WarmRounds) / TurnRounds % 2 == 0;
}
