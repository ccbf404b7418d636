using System.Text.Json;
using FedActors.Bench.Harness;
using FedActors.Core.Edges;
using FedActors.Core.Metrics;
using FedActors.Core.Records;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Simulation.Scenarios;

namespace FedActors.Bench.Compression;

/// <summary>
/// Measures the accuracy that narrow masks and compressed downloads cost in the scenario of <see cref="LinkScenarioBench"/>.
/// Both runs of a random seed have the same sites, initial model and batches.
/// </summary>
internal static class LinkAccuracyBench
{
    // The accuracy on non-IID sites varies from round to round, so a run's score is the mean over its last models.
    private const int LastRounds = 5;

    private const string Cnn = "model.kind=cnn", BatchNorm = "model.normalisation=batch", FewerTests = "data.idx.test-max=2000";
    private const string SmallCnn = "model.layers=[conv 8 5x5 valid, pool 2, conv 16 5x5 valid, pool 2, dense 128]";

    // Fewer neighbours save key agreements, and give the same sums.
    private static readonly string[] FewNeighbours = ["aggregation.dropout-rate=0", "aggregation.corruption-rate=0.01"];

    public static Action<BenchReport>[] Parts =>
    [
        report => Compare(report, "MLP", sites: 4, rounds: 40, steps: 40),
        report => Compare(report, "MLP", sites: 100, rounds: 20, steps: 10),
        report => Compare(report, "BatchNorm", sites: 4, rounds: 40, steps: 40, BatchNorm),
        report => Compare(report, "BatchNorm", sites: 100, rounds: 30, steps: 5, BatchNorm),
        report => Compare(report, "CNN", sites: 4, rounds: 20, steps: 10, Cnn, FewerTests),
        report => Compare(report, "small CNN", sites: 100, rounds: 30, steps: 5, Cnn, SmallCnn),
        report => Lora(report, sites: 4, rounds: 30, steps: 10, "training.learning-rate=0.001"),
        report => Lora(report, sites: 100, rounds: 20, steps: 2, "training.learning-rate=0.003"),
    ];

    private static void Lora(BenchReport report, int sites, int rounds, int steps, string rate)
    {
        string folder = Path.Combine(AppContext.BaseDirectory, "Python"), network = Path.Combine(folder, "lora_images.pt");
        string script = File.ReadAllText(Path.Combine(folder, "lora_images.py"));
        if (LinkScenarioBench.Images is { } images && PythonPeer.Run(script, images, network) is null)
        {
            report.Peer($"LoRA, {sites} sites", null, "", "the base model needs a Python with peft: set FEDACTORS_PYTHON");
            return;
        }

        Compare(report, "LoRA", sites, rounds, steps, rate, "model.kind=torchscript", "training.optimizer=adam",
            $"model.script={JsonSerializer.Serialize(network)}", "training.parameters=[\"*.lora_*\"]");
    }

    private static void Compare(BenchReport report, string network, int sites, int rounds, int steps, params string[] model)
    {
        if (!LinkScenarioBench.HasData(report))
        {
            return;
        }

        string name = $"{network}, {sites} sites";
        List<(Outcome Plain, Outcome Masked)> pairs = [];
        for (int seed = 1; seed <= (report.IsQuick ? 1 : 3); seed++)
        {
            report.Progress($"{name}, random seed {seed}");
            string[] settings =
            [
                $"seed={seed}", "threads=1", $"data.centres={sites}", $"run.cohort={sites}", $"run.uploads-min={sites}",
                $"run.rounds={rounds}", $"training.steps-max={steps}", .. model,
            ];
            Scenario plain = LinkScenarioBench.Load([.. settings, .. LinkScenarioBench.Plain]);
            using IDisposable? trainers = plain.Federated.Processes;
            pairs.Add((Play(plain), Play(LinkScenarioBench.Load([.. settings, .. FewNeighbours], like: plain))));
        }

        Report(report, name, pairs);
    }

    private static void Report(BenchReport report, string name, List<(Outcome Plain, Outcome Masked)> pairs)
    {
        double[] points = [.. pairs.Select(pair => 100 * (pair.Plain.Accuracy - pair.Masked.Accuracy))];
        double[] loss = [.. pairs.Select(pair => 100 * ((pair.Masked.Loss / pair.Plain.Loss) - 1))];
        RoundEncoding[] rounds = [.. pairs.SelectMany(pair => pair.Masked.Records.Skip(1)).Select(record => record.Encoding!)];
        report.Limit($"{name}: accuracy of float32", 100 * pairs.Average(pair => pair.Plain.Accuracy), "%",
            $"masked {pairs.Average(pair => pair.Masked.Accuracy):P2}; initial model {pairs.Average(p => p.Plain.Initial):P1}");
        report.Ours($"{name}: below float32, worst random seed", points.Max(), "points", atMost: 0.5,
            note: $"mean {points.Average():0.00}; loss above float32: mean {loss.Average():0.00} %, worst {loss.Max():0.00} %");
        report.Ours($"{name}: uploaded value after round 1", rounds.Average(round => round.UploadBits), "bits", atMost: 16);
        report.Ours($"{name}: downloaded value", rounds.Average(round => round.DownloadBits), "bits", atMost: 4);
        report.Ours($"{name}: repeated rounds", rounds.Count(round => round.Ring == RingKind.Repeated), "",
            atMost: pairs.Count, note: $"of {rounds.Length + pairs.Count}");
    }

    private static Outcome Play(Scenario scenario)
    {
        List<RoundRecord> records = [];
        var log = new RunLog(() => 0)
        {
            Changed = happened => records.AddRange(happened is RunEvent.RoundCommitted committed ? [committed.Record] : []),
        };
        IEvaluator test = scenario.Federated.Evaluator!;
        Evaluation initial = test.Evaluate(scenario.Task.InitialModel.Memory);
        var late = new Evaluator(model => records.Count < scenario.Run.RoundsMax - LastRounds ? initial : test.Evaluate(model));
        RunEnd end = ScenarioRun.Train(
            scenario.With(scenario.Federated with { Evaluator = late }), [log], false, CancellationToken.None)[0].End;
        return end.Reason == RunEndReason.RoundsDone ? new Outcome(records, initial.Accuracy!.Value)
            : throw new InvalidOperationException($"The run ended early: {end.Detail}");
    }

    private sealed record Outcome(List<RoundRecord> Records, double Initial)
    {
        public double Accuracy => Records.TakeLast(LastRounds).Average(record => record.Metrics.EvaluatedAccuracy!.Value);

        public double Loss => Records.TakeLast(LastRounds).Average(record => record.Metrics.EvaluatedLoss!.Value);
    }

    /// <summary>Lets a run skip the evaluation of early models, which would take longer than their training.</summary>
    private sealed class Evaluator(Func<ReadOnlyMemory<float>, Evaluation> evaluate) : IEvaluator
    {
        public Evaluation Evaluate(ReadOnlyMemory<float> model) => evaluate(model);
    }
}
