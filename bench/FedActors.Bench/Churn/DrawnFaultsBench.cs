using FedActors.Bench.Harness;
using FedActors.Federation.Programs;

namespace FedActors.Bench.Churn;

/// <summary>Measures which model automatic training exports after two or three drawn faults.</summary>
internal static class DrawnFaultsBench
{
    private const string SeedVariable = "FEDACTORS_CHURN_SEED";
    private const int FirstSeed = 1001, Tables = 5, DrawsPerTable = 5, StatedRounds = 20;
    private const double Close = 3, Far = 10;

    public static void Run(BenchReport report)
    {
        string assembly = $"{OwnPrograms.BuildOutputOf("My.Loop")}/My.Loop.dll";
        (string Name, string Settings)[] models =
        [
            ("linear", "model.kind = softmax"),
            ("dense", "model { kind = mlp, hidden = [16] }"),

            // The default batches would take three times as long.
            ("loop", $"model {{ kind = module, class = TableLoop, assembly = \"{assembly}\" }}, training.batch-size = 64"),
        ];
        int first = int.TryParse(Environment.GetEnvironmentVariable(SeedVariable), out int stated) ? stated : FirstSeed;
        var cells =
            from model in models
            from isMasked in (bool[])[false, true]
            from rounds in (int?[])[null, StatedRounds]
            let name = $"{model.Name}, {(isMasked ? "masked" : "plain")}, {(rounds is null ? "free" : "stated")}"
            select (name, model.Settings, isMasked, rounds);
        List<DrawnOutcome> outcomes = [];
        foreach (var (index, cell) in cells.Index().Where(each => ChurnGap.IsChosen(report, each.Item.name, "dense")))
        {
            foreach (int seed in Enumerable.Range(first + (index * Tables), report.IsQuick ? 1 : Tables))
            {
                using var trial = new DrawnFaultsTrial(cell.Settings, cell.isMasked, cell.rounds, seed);
                foreach (DrawnOutcome outcome in Enumerable.Range(0, DrawsPerTable).Select(trial.Measure))
                {
                    report.Progress($"{cell.name}, seed {seed}, {outcome.Story}; points below the best round and the survivors: "
                        + $"{outcome.BelowBest:0.0} {outcome.BelowSurvivors:0.0}");
                    outcomes.Add(outcome);
                }
            }
        }

        if (outcomes is not [])
        {
            Report(report, outcomes);
        }
    }

    private static void Report(BenchReport report, List<DrawnOutcome> outcomes)
    {
        double Share(Func<DrawnOutcome, bool> holds) => 100.0 * outcomes.Count(holds) / outcomes.Count;
        report.Ours($"within {Close} points of the run's best round", Share(each => each.BelowBest <= Close), "%", atLeast: 99,
            note: $"{outcomes.Count} scenarios");
        report.Ours("most below the run's best round", outcomes.Max(each => each.BelowBest), "points");
        report.Ours($"{Far} points below it without a finding on absent or late sites",
            outcomes.Count(each => each is { BelowBest: >= Far, HasFinding: false }), "scenarios", atMost: 0);
        report.Ours($"within {Close} points of the surviving sites without faults",
            Share(each => each.BelowSurvivors <= Close), "%", atLeast: 95);
    }
}
