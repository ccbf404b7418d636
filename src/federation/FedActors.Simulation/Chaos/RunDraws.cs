namespace FedActors.Simulation.Chaos;

/// <summary>
/// Generates the options of one run. Each optional feature has its own random stream, so adding a feature does not affect the
/// values generated for the others.
/// </summary>
internal static class RunDraws
{
    private const int MaskedCentresMin = 4, MaskedCentresMax = 8;

    private static readonly string[] Drawn = ["fedprox", "scaffold", "fednova", "fedavgm", "fedadagrad", "fedadam", "fedyogi", "qfedavg", "ditto"];

    /// <summary>Adds optional features, chosen by the run's random seed.</summary>
    public static (RunOptions Run, Strategy Strategy) WithFeatures(RunOptions run, int centres, bool hasSlowTail)
    {
        ulong seed = run.Seed;
        run = Masked(Private(Unequal(run, seed), seed, centres), seed, hasSlowTail ? 0 : centres);
        return WithStrategy(Compressed(WithoutRounds(Robust(run, seed), seed, centres), seed), seed, centres);
    }

    /// <param name="hasSlowTail">
    /// Whether some machines are always too slow for the deadline. If so, a quorum above one might never be met.
    /// </param>
    public static RunOptions Basic(SeededRandom random, ulong seed, int cohort, bool hasSlowTail, TimeSpan deadline) => new()
    {
        UploadsMin = hasSlowTail ? 1 : 1 + random.NextInt(cohort),
        RunId = "chaos",
        Seed = seed,
        RoundsMax = int.MaxValue,
        CohortSize = cohort,
        OverSelection = random.NextBool(0.5) ? 1 : 1 + random.NextDouble(),
        Deadline = deadline,
        Late = random.NextBool(0.5) ? LateUpdatePolicy.Carry : LateUpdatePolicy.Refuse,
        StalenessMax = 1 + random.NextInt(5),
        AttemptsMax = int.MaxValue,
        RetryDelay = TimeSpan.FromMilliseconds(100 + (random.NextDouble() * 2000)),
        ResendInterval = TimeSpan.FromMilliseconds(500 + (random.NextDouble() * 4000)),
        SilenceMax = TimeSpan.FromSeconds(4 + (random.NextDouble() * 12)),
        ReconnectGrace = random.NextBool(0.2) ? TimeSpan.Zero : TimeSpan.FromSeconds(random.NextExponential(1)),
        Local = new LocalTraining(),
    };

    /// <summary>Enables adaptive deadlines and per-site task sizing in some simulated worlds.</summary>
    private static RunOptions Unequal(RunOptions run, ulong seed)
    {
        var random = new SeededRandom(seed, 0, 1, RandomPurpose.World);
        return run with
        {
            AdaptiveDeadline = new AdaptiveDeadlineOptions { Enabled = random.NextBool(0.3), AtLeast = TimeSpan.FromSeconds(1) },
            TaskSizing = new TaskSizingOptions { Enabled = random.NextBool(0.3) },
        };
    }

    /// <summary>Enables client-level privacy in some simulated worlds.</summary>
    private static RunOptions Private(RunOptions run, ulong seed, int centres)
    {
        var random = new SeededRandom(seed, 0, 2, RandomPurpose.World);
        return random.NextBool(0.2) ? WithPrivacy(run, random, centres) : run;
    }

    public static RunOptions WithPrivacy(RunOptions run, SeededRandom random, int centres) =>
        run with
        {
            OverSelection = 1,
            Late = LateUpdatePolicy.Refuse,
            Privacy = new ClientPrivacy
            {
                PopulationSize = centres,
                ClipNorm = 0.01 + random.NextDouble(),
                NoiseMultiplier = 0.5 + (3 * random.NextDouble()),
                // The privacy budget is unlimited, because the run must continue until all faults have ended and a few more
                // rounds have been committed.
                EpsilonMax = double.MaxValue,
                Delta = 0.5 / centres,
                Accountant = AccountantKind.Rdp,
                AdaptiveClip = new AdaptiveClipOptions { Enabled = random.NextBool(0.5), CountNoise = 2 },
            },
        };

    /// <summary>
    /// Enables secure aggregation in some simulated worlds. Only worlds with few sites qualify, because key agreement takes
    /// significant wall-clock time.
    /// </summary>
    private static RunOptions Masked(RunOptions run, ulong seed, int centres)
    {
        var random = new SeededRandom(seed, 0, 3, RandomPurpose.World);
        if (!random.NextBool(0.2) || centres is < MaskedCentresMin or > MaskedCentresMax)
        {
            return run;
        }

        bool isPrivate = run.Privacy is not null;
        int cohort = Math.Max(run.CohortSize, MaskedCentresMin);
        return run with
        {
            CohortSize = cohort,
            Population = centres,
            OverSelection = 1,
            UploadsMin = Math.Min(run.UploadsMin, cohort),
            Late = LateUpdatePolicy.Refuse,
            TaskSizing = new TaskSizingOptions(),
            Local = run.Local with { ClipNorm = isPrivate ? null : 0.01 + random.NextDouble() },
            Privacy = run.Privacy is not { } privacy ? null : privacy with { Mechanism = PrivacyMechanism.Distributed },
            Encryption = new SecAggOptions
            {
                Kind = random.NextBool(0.5) ? SecAggKind.Secagg : SecAggKind.SecaggPlus,
                DropoutRate = 0.25,
                CorruptionRate = 0,
                StageTimeout = TimeSpan.FromMilliseconds(200 + (random.NextDouble() * 3000)),
                WeightMax = 1 + random.NextInt(1000),
            },
        };
    }

    /// <summary>
    /// Enables a randomly chosen robust aggregation rule in half of the simulated worlds whose quorum is large enough for that
    /// rule.
    /// </summary>
    private static RunOptions Robust(RunOptions run, ulong seed)
    {
        var random = new SeededRandom(seed, 0, 4, RandomPurpose.World);
        IRobustRule[] rules =
        [
            new Median(), new TrimmedMean(0.25), new Krum(1), new MultiKrum(1), new Bulyan(1), new GeometricMedian(20, 1e-6), new CenteredClipping(null, 1),
            new NormClipping(null, 0.001),
        ];
        IRobustRule rule = rules[random.NextInt(rules.Length)];
        bool isPossible = run is { Privacy: null, Encryption: null, Late: LateUpdatePolicy.Refuse } && run.UploadsMin >= rule.UpdatesMin;
        return isPossible && random.NextBool(0.5) ? run with { Rule = rule } : run;
    }

    /// <summary>Makes the run asynchronous in some of the simulated worlds that do not use differential privacy.</summary>
    private static RunOptions WithoutRounds(RunOptions run, ulong seed, int centres)
    {
        var random = new SeededRandom(seed, 0, 5, RandomPurpose.World);
        if (!random.NextBool(0.3) || run.Privacy is not null)
        {
            return run;
        }

        int least = run.Encryption is not null ? MaskedCentresMin : run.Rule?.UpdatesMin ?? 1;
        bool mixes = random.NextBool(0.3) && run is { Encryption: null, Rule: null };
        int buffer = mixes ? 1 : least + random.NextInt(centres + 1 - least);
        return run with
        {
            OverSelection = 1,
            UploadsMin = Math.Min(run.UploadsMin, buffer),
            Late = LateUpdatePolicy.Refuse,
            AdaptiveDeadline = new AdaptiveDeadlineOptions(),
            TaskSizing = new TaskSizingOptions(),
            Versions = new VersionOptions
            {
                BufferSize = buffer,
                StalenessMax = 1 + random.NextInt(20),
                Mixes = mixes,
                MixingRate = mixes ? 1 - random.NextDouble() : 1,
                Discount = new StalenessDiscount { Function = (StalenessFunction)random.NextInt(3), Exponent = 0.1 + random.NextDouble(), HingeDelay = random.NextInt(4) },
            },
        };
    }

    /// <summary>
    /// Replaces FedAvg with a randomly chosen strategy in half of the simulated worlds that are compatible with that strategy.
    /// </summary>
    private static (RunOptions Run, Strategy Strategy) WithStrategy(RunOptions run, ulong seed, int centres)
    {
        var random = new SeededRandom(seed, 0, 6, RandomPurpose.World);
        Strategy strategy = StrategyCatalogue.BuiltIn.Create(Drawn[random.NextInt(Drawn.Length)], new Defaults(), out StrategyTerms terms);
        bool isAlone = strategy.SharedVectors.Count + strategy.SharedNumbers.Count == 0;
        bool isPossible = run is { Privacy: null, Encryption: null, Rule: null, Versions: null } || (isAlone && run is { Encryption: null, Rule: null, Versions.Mixes: false });
        return !isPossible || !random.NextBool(0.5) ? (run, new FedAvg()) : (run with
        {
            Population = centres,
            // If every site has weight 1, the weight of a late update cannot be reduced, so late updates are refused.
            Late = strategy.WeightOf(ChaosTask.ExamplesMax) == 1 ? LateUpdatePolicy.Refuse : run.Late,
            Local = run.Local with { Strategy = strategy.TrainsPlainly ? null : terms },
        }, strategy);
    }

    /// <summary>Enables compression of updates and models in some of the simulated worlds that allow compression.</summary>
    private static RunOptions Compressed(RunOptions run, ulong seed)
    {
        var random = new SeededRandom(seed, 0, 7, RandomPurpose.World);
        var compression = new UpdateCompression
        {
            Values = (ValueCode)random.NextInt((int)ValueCode.Sign + 1),
            TopShare = random.NextBool(0.3) ? 0.4 : 1,
            Rotation = random.NextBool(0.3),
            ErrorFeedback = random.NextBool(0.6) && run.Privacy is null,
            BlockSize = UpdateCompression.BlockMin,
        };
        UpdateCompression download = random.NextInt(8) switch { 0 => ModelStep.Int8, 1 => ModelStep.Int4, _ => UpdateCompression.None };
        bool isPossible = run.Encryption is null && run.Versions is not { Mixes: true };
        return !isPossible ? run : run with
        {
            Download = download,
            Local = random.NextBool(0.4) && compression.Flaw() is null && compression is not { IsPlain: true, Values: ValueCode.Float32 } ? run.Local with { Compression = compression } : run.Local,
        };
    }

    private sealed class Defaults : IStrategySettings
    {
        public double Number(string name, double fallback, double min, double max) => fallback;

        public int Whole(string name, int fallback, int min, int max) => fallback;

        public bool Flag(string name, bool fallback) => fallback;

        public double ServerRate(double fallback) => fallback;
    }
}
