namespace FedActors.Cli.Commands;

internal static class PlannedCircumstances
{
    private const string Central = "central", Distributed = "distributed", Skellam = "skellam", DpSgd = "dp-sgd";

    private static readonly Option<string?> Mechanism = Options.Text("--mechanism", $"{Central}|{Distributed}|{Skellam}|{DpSgd}",
        "Who adds the noise: the aggregator (the default); each centre, in discrete Gaussian or Skellam numbers, under secure aggregation; each centre in every training step.");

    private static readonly Option<int?> Rounds = Options.Count("--rounds", "Rounds that release a model."), Cohort = Options.Count("--cohort", "Centres in a round, on average.");
    private static readonly Option<int?> Population = Options.Count("--population", "Centres in all."), Dimension = Options.Count("--dimension", "Parameters of the model.");
    private static readonly Option<double?> Delta = Options.Positive("--delta", "The chance of a privacy failure that is put up with, below 1/population (dp-sgd: 1/examples).");
    private static readonly Option<double?> Clip = Options.Positive("--clip", "The bound on the norm of an update (dp-sgd: of an example's gradient); 1 unless given.");
    private static readonly Option<string?> Accountant = Options.Text("--accountant", "pld|rdp", "Whose epsilon is kept: pld (tight, the default) or rdp (quick; the only one for skellam and dp-sgd).");
    private static readonly Option<double?> Dropouts = Options.Rate("--dropout-rate", "The share of centres that may drop out of a round, with distributed and skellam; 0.2 unless given.");
    private static readonly Option<double?> Colluders = Options.Rate("--corruption-rate", "The share of centres that may tell the aggregator their noise, with distributed and skellam; 0.1 unless given.");
    private static readonly Option<int?> Examples = Options.Count("--examples", "Examples of a centre, with dp-sgd."), Batch = Options.Count("--batch-size", "Examples in a step, with dp-sgd; 10 unless given.");
    private static readonly Option<int?> Epochs = Options.Count("--epochs", "Passes over the examples in a round, with dp-sgd; 1 unless given.");

    static PlannedCircumstances()
    {
        Accountant.AcceptOnlyFromAmong("pld", "rdp");
        Mechanism.AcceptOnlyFromAmong(Central, Distributed, Skellam, DpSgd);
    }

    /// <summary>The options, and the settings of a configuration that say the same.</summary>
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
            throw new UsageException($"--accountant is pld, but centres keep the account of their examples by rdp; allowed with --mechanism {DpSgd}: rdp.");
        }

        return new LocalTraining
        {
            BatchSize = parsed.GetValue(Batch) ?? 10,
            Epochs = parsed.GetValue(Epochs) ?? 1,
            ExamplePrivacy = new ExamplePrivacy { ClipNorm = parsed.GetValue(Clip) ?? 1, NoiseMultiplier = noise, Delta = Require(parsed, Delta) },
        };
    }

    /// <summary>An option that changes nothing here would be taken for one that does.</summary>
    private static void Refuse(ParseResult parsed, params Option[] idle)
    {
        if (idle.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } given)
        {
            throw new UsageException($"{given.Name} says nothing with --mechanism {MechanismOf(parsed)}; remove it, or choose another mechanism.");
        }
    }
}
