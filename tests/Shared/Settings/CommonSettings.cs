namespace FedActors.Configuration;

/// <summary>The settings with which the reference begins. Their values and descriptions come from their declarations.</summary>
internal static class CommonSettings
{
    public static IReadOnlyList<(string Task, string[] Paths)> ByTask { get; } =
    [
        ("Choose rows and columns",
        [
            "data.label", "data.regression", "data.columns", "data.ignored", "data.where", "data.derive", "data.time-column",
        ]),
        ("Train a model",
        [
            "name", "model.kind", "model.script", "model.from", "training.automatic", "run.rounds", "training.learning-rate",
            "training.epochs", "strategy.name",
        ]),
        ("Run an analysis", ["analysis.kind", "analysis.formula", "analysis.family", "validation.folds"]),
        ("Cope with slow or absent sites",
        [
            "run.cohort", "run.members-min", "run.uploads-min", "run.deadline", "run.wait-max", "compression.automatic",
        ]),
        ("Protect a run", ["project", "aggregation.encryption", "privacy.mechanism", "person-privacy.epsilon"]),
        ("Set up a site, in node.conf",
        [
            "data.csv.file", "data.csv.group", "data.csv.spellings", "node.policy.approval", "node.policy.cell-min",
            "node.policy.permissions", "node.proxy", "trainer.python",
        ]),
        ("Set up a seed node, in seed.conf", ["seed-node.listen", "seed-node.advertise", "seed-node.store"]),
    ];
}
