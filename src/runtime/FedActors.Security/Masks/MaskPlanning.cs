namespace FedActors.Core.SecureAggregation;

/// <summary>
/// Derives the graph, thresholds, ring and noise shares of an attempt from a run's <see cref="SecAggOptions"/>.
/// </summary>
internal static class MaskPlanning
{
    // The headroom for noise, in standard deviations. Noise exceeds it once in 10^15 draws; the sum then wraps around, which
    // affects accuracy but not privacy.
    private const double DeviationsMax = 8;

    /// <summary>Plans the masked task for one attempt.</summary>
    /// <param name="clip">The bound on an update's norm, and hence on each of its elements.</param>
    /// <param name="privacy">The differential privacy parameters of the sum; null for no noise.</param>
    /// <param name="finest">
    /// The scale exponent that the round would have without secure aggregation. Paillier sums use this exponent unchanged;
    /// masked sums use a smaller ring.
    /// </param>
    /// <param name="centres">
    /// The total number of site updates in the sum if the cohort contains regions; null for one update per slot.
    /// </param>
    /// <exception cref="ArgumentException">No parameters meet the security guarantees for this cohort.</exception>
    public static MaskedTask TaskFor(
        this SecAggOptions options, string runId, RoundNumber round, int attempt, Sha256Digest model, int cohort, int quorum,
        double clip, RoundPrivacy? privacy, int finest = RingEncoding.ExponentMax, int? centres = null)
    {
        RoundPrivacy? shared = privacy is { Mechanism: PrivacyMechanism.Distributed } ? privacy : null;
        GraphParameters graph = options.GraphOf(cohort);
        int colluders = GraphParameters.Corrupt(cohort, options.CorruptionRate);
        if (options.FollowsQuorum && graph.Degree == cohort - 1)
        {
            // The survivors must hold enough shares of each other's secrets, include two honest sites, and suffice as signers.
            int needed = SecAggOptions.CountSurvivorsMin(cohort, quorum);
            graph = graph with { Threshold = Math.Min(graph.Threshold, needed - 1) };
            colluders = Math.Min(colluders, Math.Min(needed - 2, (2 * needed) - cohort - 1));
        }

        int survivors = SurvivorsOf(options, cohort, quorum);
        int least = Math.Max(quorum, Math.Max(graph.Threshold + 1, colluders + 2)), honest = survivors - colluders;
        var setting = new SecAggSetting
        {
            RunId = runId,
            Round = round,
            Attempt = attempt,
            Model = model,
            Dimension = options.Dimension,
            Encoding = options.EncodingFor(MathF.BitIncrement((float)clip), centres ?? cohort, honest, privacy, finest),
            CohortMax = cohort,
            Degree = graph.Degree,
            Threshold = graph.Threshold,

            // Each survivor adds a share of the noise, so fewer survivors would add less noise than the accountant assumes.
            SurvivorsMin = shared is null ? least : survivors,
            ColludersMax = colluders,
            KeyBits = options.Kind == SecAggKind.Paillier ? options.KeyBits : 0,
            CountsClip = shared?.CountNoise is not null,
        };
        setting.ThrowIfInvalid();
        return new MaskedTask(
            setting,
            shared is null ? null : NoiseShare.OfUpdate(shared, setting.Encoding.Exponent, options.Dimension, honest),
            shared?.Noise ?? default,
            shared is null ? null : NoiseShare.OfCount(shared, honest));
    }

    /// <summary>Returns the number of survivors whose noise shares must add up to the full noise.</summary>
    public static int SurvivorsOf(this SecAggOptions options, int cohort, int quorum) =>
        Math.Max(
            Math.Max(quorum, cohort - (int)Math.Ceiling((cohort * options.DropoutRate) - 1e-9)),
            GraphParameters.Corrupt(cohort, options.CorruptionRate) + 2);

    /// <summary>
    /// Returns the number of neighbours (or Paillier key holders) for a cohort, and the threshold for reconstructing a secret
    /// or the sum.
    /// </summary>
    public static GraphParameters GraphOf(this SecAggOptions options, int cohort) => options.Kind switch
    {
        _ when options.FollowsQuorum && cohort is SecAggSetting.PairSize or SecAggSetting.CohortMin =>
            new GraphParameters(cohort - 1, cohort - 1),
        SecAggKind.Secagg =>
            GraphParameters.For(cohort, Math.Max(options.DropoutRate, 1e-6), options.CorruptionRate, sigma: int.MaxValue),
        SecAggKind.Paillier =>
            GraphParameters.ForHolders(cohort, options.DropoutRate, GraphParameters.Corrupt(cohort, options.CorruptionRate)),
        _ => GraphParameters.For(cohort, options.DropoutRate, options.CorruptionRate),
    };

    /// <summary>Returns the reason why the security guarantees cannot be met for this cohort, or null if they can.</summary>
    /// <param name="privacy">The differential privacy parameters of the sum; null for no noise.</param>
    public static string? ValidateFor(this SecAggOptions options, int cohort, int quorum, double clip, RoundPrivacy? privacy)
    {
        try
        {
            TaskFor(
                options with { Dimension = Math.Max(1, options.Dimension) }, "trial", new RoundNumber(1), 1, default, cohort,
                quorum, clip, privacy);
            return null;
        }
        catch (ArgumentException error)
        {
            // Strip the parameter name, which means nothing to an operator.
            return error.Message.Split(" (Parameter")[0];
        }
    }

    /// <summary>Returns the finest encoding at which the noisy sum fits the ring and the noise can be sampled exactly.</summary>
    private static RingEncoding EncodingFor(
        this SecAggOptions options, float bound, int cohort, int honest, RoundPrivacy? privacy, int finest)
    {
        long weightMax = privacy is null ? options.WeightMax : 1;
        int exponent = options.Kind == SecAggKind.Paillier
            ? finest
            : RingEncoding.For(SecAggOptions.RingBits, bound, weightMax, cohort).Exponent;
        for (; ; exponent--)
        {
            long deviation = privacy is { Mechanism: PrivacyMechanism.Distributed }
                ? NoiseShare.OfUpdate(privacy, exponent, options.Dimension, honest)
                : 0;
            var encoding = new RingEncoding(
                options.Kind == SecAggKind.Paillier ? 64 : SecAggOptions.RingBits, bound, weightMax, exponent,
                (long)(DeviationsMax * deviation));
            SecAggException? error = options.Kind == SecAggKind.Paillier
                ? encoding.ValidateField(cohort)
                : encoding.Validate(cohort);
            if (error is null && deviation <= DiscreteGaussian.StddevMax)
            {
                return encoding;
            }

            if (exponent < -SecAggOptions.RingBits)
            {
                throw new ArgumentException(error?.Found);
            }
        }
    }
}
