using FedActors.Core.Lifecycle;

namespace FedActors.Bench.Service;

/// <summary>A kind of run in the soak test, with the outcome that it must have.</summary>
internal sealed record SoakRun(string Name, string Settings, RunOutcome Outcome = RunOutcome.Finished)
{
    // Every round needs all sites, so that a kill cannot change the model. Only the run "masked" has masks.
    private const string Training = """
        model.kind = logistic, data.label = died, run { rounds = 2, cohort = 3, members-min = 3, uploads-min = 3 }
        aggregation.encryption = none, training.automatic = false
        """;

    private const string Masks = "aggregation { encryption = secagg-plus, dropout-rate = 0, corruption-rate = 0 }";
    private const string Sites = "run.sites = [node-0, node-1, node-2]";
    private const string Glm = $$"""{{Sites}}, analysis { kind = glm, family = binomial, formula = "died ~ age + sex" }""";
    private const string Trees = $$"""{{Sites}}, data.label = died, model { kind = trees, trees { count = 2, depth = 2 } }""";

    public static SoakRun[] Good { get; } =
    [
        new("plain", Training),
        new("glm", Glm),

        // One round, because a site unmasks at most two sums for the same trained model (docs/reference/masks-and-noise.md).
        new("masked", $"{Training}, {Masks}, training.clip-norm = 10, run.rounds = 1"),
        new("describe", $"{Sites}, analysis {{ kind = describe, columns = [age, sex] }}"),
        new("trees", Trees),
    ];

    /// <summary>Runs that last long enough to kill a process during their rounds.</summary>
    public static SoakRun[] Long { get; } =
        [new("long-training", $"{Training}, run.rounds = 60"), new("long-trees", $"{Trees}, model.trees.count = 15")];

    public static SoakRun Stopped { get; } = new("stopped", $"{Training}, run.rounds = 1000000", RunOutcome.Stopped);

    public static SoakRun Rejected { get; } = new("rejected", $"{Glm}, data.set = guarded", RunOutcome.Declined);

    public static SoakRun[] Faulty { get; } =
    [
        new("wrong-label", $"{Training}, data.label = deid", RunOutcome.Failed),
        new("forbidden", $"{Trees}, aggregation.encryption = none", RunOutcome.Declined),
        Stopped,
        new("wrong-set", $"{Glm}, data.set = gaurded", RunOutcome.Failed),
        Rejected,
        new("diverging", $"{Training}, training.learning-rate = 1e30, run.attempts-max = 1", RunOutcome.Failed),
        new("unknown-site", $"{Glm}, run {{ sites = [node-0, node-1, nobody], wait-max = 1 s }}", RunOutcome.Expired),
    ];
}
