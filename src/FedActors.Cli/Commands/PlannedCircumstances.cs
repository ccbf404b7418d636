namespace FedActors.Cli.Commands;

internal static class PlannedCircumstances
{
    private const string Central = "central", Distributed = "distributed", Skellam = "skellam", DpSgd = "dp-sgd";

    private static readonly Option<string?> Mechanism = Options.Text("--mechanism", $"{Central}|{Distributed}|{Skellam}|{DpSgd}",
        "Where noise is added. \"central\" (the default): at the aggregator. \"distributed\" (discrete Gaussian noise) or "
        + "\"skellam\" (Skellam noise): at each site, under secure aggregation. \"dp-sgd\": in every training step.");

    private static readonly Option<int?> Rounds = Options.Count("--rounds", "The number of rounds in which a model is "
        + "released."), Cohort = Options.Count("--cohort",
        "The average number of sites in a round.");
    private static readonly Option<int?> Population = Options.Count("--population", "The total number of "
        + "sites."), Dimension = Options.Count("--dimension",
        "The number of model parameters.");
    private static readonly Option<double?> Delta = Options.Positive("--delta", "The acceptable probability that the privacy "
        + "guarantee fails. Must be less than 1 divided by --population (by --examples for dp-sgd).");
    private static readonly Option<double?> Clip = Options.Positive("--clip", "The norm to which each update is clipped (for "
        + "dp-sgd, each example's gradient). Default: 1.");
    private static readonly Option<string?> Accountant = Options.Text("--accountant", "pld|rdp",
        "The privacy accountant: \"pld\" (tighter bounds; the default) or \"rdp\" (faster; required for --mechanism skellam "
        + "and dp-sgd).");
    private static readonly Option<double?> Dropouts = Options.Rate("--dropout-rate", "The fraction of sites that may drop out "
        + "of a round, with --mechanism distributed or skellam. Default: 0.2.");
    private static readonly Option<double?> Colluders = Options.Rate("--corruption-rate", "The fraction of sites that may "
        + "reveal their noise to the aggregator, with --mechanism distributed or skellam. Default: 0.1.");
    private static readonly Option<int?> Examples = Options.Count("--examples", "With --mechanism dp-sgd, the number of "
        + "examples at a site."), Batch = Options.Count("--batch-size",
        "With --mechanism dp-sgd, the number of examples in a step. Default: 10.");
    private static readonly Option<int?> Epochs = Options.Count("--epochs", "With --mechanism dp-sgd, the number of epochs in a "
        + "round. Default: 1.");

    static PlannedCircumstances()
    {
        Accountant.AcceptOnlyFromAmong("pld", "rdp");
        Mechanism.AcceptOnlyFromAmong(Central, Distributed, Skellam, DpSgd);
    }

    /// <summary>Maps each command-line option to the equivalent setting in a run file.</summary>
    public static IReadOnlyList<(Option Option, string Setting)> Settings =>
    [
        (Mechanism, "privacy.mechanism"), (Rounds, "run.rounds"), (Cohort, "run.cohort"), (Population, "privacy.population-size"), (Delta, "privacy.delta"),
        (Clip, "privacy.clip-norm"), (Accountant, "privacy.accountant"), (Dropouts, "aggregation.dropout-rate"), (Colluders, "aggregation.corruption-rate"),
        (Dimension, "model"), (Examples, "data"), (Batch, "training.batch-size"), (Epochs, "training.epochs"),
    ];

    public static T Require<T>(ParseResult parsed, Option<T?> option)
        where T : struct => parsed.GetValue(option) ?? throw new UsageException($"{option.Name} is missing: {option.Description}");

    public static PlanText For(ParseResult parsed, double epsilon) => IsOfExamples(parsed)
        ? PrivacyPlanText.Of(ExamplePlan.For(Local(parsed, noise: 1), Require(parsed, Examples), Require(parsed, Rounds), parsed.GetValue(Dimension), epsilon))
        : PrivacyPlanText.Of(PrivacyPlan.For(Run(parsed, epsilon, noise: 0), DimensionOf(parsed)));

    public static PlanText Of(ParseResult parsed, double noise) => IsOfExamples(parsed)
        ? PrivacyPlanText.Of(ExamplePlan.Of(Local(parsed, noise), Require(parsed, Examples), Require(parsed, Rounds), parsed.GetValue(Dimension)))
        : PrivacyPlanText.Of(PrivacyPlan.Of(Run(parsed, double.MaxValue, noise), DimensionOf(parsed)));

    private static string MechanismOf(ParseResult parsed) => parsed.GetValue(Mechanism) ?? Central;

    private static bool IsShared(ParseResult parsed) => MechanismOf(parsed) is Distributed or Skellam;

    private static bool IsOfExamples(ParseResult parsed) => MechanismOf(parsed) == DpSgd;

    private static int? DimensionOf(ParseResult parsed) => IsShared(parsed) ? Require(parsed, Dimension) : parsed.GetValue(Dimension);

    private static RunOptions Run(ParseResult parsed, double epsilon, double noise)
    {
        Refuse(parsed, Examples, Batch, Epochs);
        bool isShared = IsShared(parsed), isSkellam = MechanismOf(parsed) == Skellam;
        if (!isShared)
        {
            Refuse(parsed, Dropouts, Colluders);
        }

        var defaults = new SecAggOptions();
        return new RunOptions
        {
            RunId = "plan",
            Seed = 0,
            RoundsMax = Require(parsed, Rounds),
            CohortSize = Require(parsed, Cohort),
            Privacy = new ClientPrivacy
            {
                Mechanism = isShared ? PrivacyMechanism.Distributed : PrivacyMechanism.Central,
                Noise = isSkellam ? NoiseKind.Skellam : NoiseKind.DiscreteGaussian,
                PopulationSize = Require(parsed, Population),
                ClipNorm = parsed.GetValue(Clip) ?? 1,
                NoiseMultiplier = noise,
                EpsilonMax = epsilon,
                Delta = Require(parsed, Delta),
                Accountant = (parsed.GetValue(Accountant) ?? (isSkellam ? "rdp" : "pld")) == "rdp" ? AccountantKind.Rdp : AccountantKind.Pld,
            },
            Encryption = !isShared ? null : new SecAggOptions
            {
                DropoutRate = parsed.GetValue(Dropouts) ?? defaults.DropoutRate, CorruptionRate = parsed.GetValue(Colluders) ?? defaults.CorruptionRate,
            },
        };
    }

    private static LocalTraining Local(ParseResult parsed, double noise)
    {
        Refuse(parsed, Cohort, Population, Dropouts, Colluders);
        if (parsed.GetValue(Accountant) == "pld")
        {
            throw new UsageException($"--accountant is pld, but --mechanism {DpSgd} supports only the rdp accountant. Use "
                + "--accountant rdp.");
        }

        return new LocalTraining
        {
            BatchSize = parsed.GetValue(Batch) ?? 10,
            Epochs = parsed.GetValue(Epochs) ?? 1,
            ExamplePrivacy = new ExamplePrivacy { ClipNorm = parsed.GetValue(Clip) ?? 1, NoiseMultiplier = noise, Delta = Require(parsed, Delta) },
        };
    }

    /// <summary>
    /// Rejects options that would have no effect, because the user would otherwise assume that they had been applied.
    /// </summary>
    private static void Refuse(ParseResult parsed, params Option[] idle)
    {
        if (idle.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } given)
        {
            throw new UsageException($"{given.Name} has no effect with --mechanism {MechanismOf(parsed)}; remove it, or choose "
                + "another mechanism.");
        }
    }
}
