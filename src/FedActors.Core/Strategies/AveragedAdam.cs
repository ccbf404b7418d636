namespace FedActors.Core.Strategies;

/// <summary>
/// The server step of automatic training. A hidden model takes large Adam steps, and the global model stays close to that
/// model's running average. The sites therefore train and validate an averaged model, and only one model travels.
/// </summary>
/// <remarks>
/// A. Defazio et al., "The road less scheduled", NeurIPS 2024, with the mean update as the gradient. The server keeps the
/// hidden model's lead over the average. Decision record 41 gives the reasons for the constants.
/// </remarks>
/// <param name="isAdaptive">False to keep the scale of the sites' updates, which the user's learning rate has set.</param>
/// <param name="isConvex">Whether the server's vectors also hold a <see cref="CurvatureMemory"/>.</param>
/// <param name="terms">The values of one round; null for the instance that only describes the strategy.</param>
internal sealed class AveragedAdam(bool isAdaptive, bool isConvex = false, AveragedAdam.Terms? terms = null) : Strategy
{
    private const double Epsilon = 1e-6, NormalisedMax = 4, GainMin = 0.5, GainMax = 3;

    // Unlike sites' updates largely cancel, and a user's learning rate may be far too low for short tasks.
    private const double UnlikeGainMax = 24;

    // No update corrects the momentum of a coasting step, and the sites take the next model as their teacher.
    public const float CoastingRate = 1f / 16;

    public override string Name => "automatic";

    public override IReadOnlyList<(string Name, float Initial)> ServerVectors { get; } =
        [.. NameVectors(isAdaptive, isConvex).Select(name => (name, 0f))];

    public static CurvatureMemory OpenMemory(Span<float> own, int dimension) => new(own[(2 * dimension)..], dimension);

    /// <summary>Raises the gain while the updates continue the server's course, and lowers it when they turn back.</summary>
    public static double NextGain(TrainingControl control, double cosine)
    {
        double most = Math.Min(control.AreSitesUnlike ? UnlikeGainMax : GainMax, control.GainLimit ?? double.MaxValue);
        return Math.Clamp(cosine < 0 ? control.Gain / (1 - cosine) : control.Gain * (1 + cosine), GainMin, most);
    }

    /// <summary>Returns the norm of the mean update, and its cosine with the server's course.</summary>
    /// <param name="own">The server's vectors.</param>
    public static (double Norm, double Cosine) MeasureMean(IClosedSum sum, ReadOnlySpan<float> own, ModelShape shape)
    {
        double along = 0, updates = 0, leads = 0;
        Span<double> mean = stackalloc double[1024];
        foreach (TensorShape tensor in shape.Tensors.Where(tensor => !tensor.IsBuffer))
        {
            for (int done = 0; done < tensor.Length; done += mean.Length)
            {
                ReadOnlySpan<float> lead = own.Slice(tensor.Offset + done, Math.Min(mean.Length, tensor.Length - done));
                sum.MeanInto(mean[..lead.Length], tensor.Offset + done, sum.TotalWeight);
                for (int i = 0; i < lead.Length; i++)
                {
                    along += mean[i] * lead[i];
                    updates += mean[i] * mean[i];
                    leads += (double)lead[i] * lead[i];
                }
            }
        }

        return (Math.Sqrt(updates), along == 0 ? 0 : along / Math.Sqrt(updates * leads));
    }

    /// <summary>Gives all weights of a layer the same second moment, so that a small gradient makes a small step.</summary>
    public static Terms ShareMoments(Terms round, IClosedSum sum, double divisor, ReadOnlySpan<float> model)
    {
        Dictionary<string, double?> squares = [];
        Span<double> mean = stackalloc double[1024];
        foreach (TensorShape tensor in round.Shape.Tensors.Where(tensor => tensor.Dimensions.Count > 1))
        {
            double total = 0, decay = round.Shrinkage;
            for (int done = 0; done < tensor.Length; done += mean.Length)
            {
                ReadOnlySpan<float> weights = model.Slice(tensor.Offset + done, Math.Min(mean.Length, tensor.Length - done));
                sum.MeanInto(mean[..weights.Length], tensor.Offset + done, divisor);
                for (int i = 0; i < weights.Length; i++)
                {
                    double change = mean[i] - (decay * weights[i]);
                    total += change * change;
                }
            }

            squares[tensor.Name] = total / tensor.Length / (round.Work * round.Work);
        }

        return round with { SharedSquares = squares };
    }

    public AveragedAdam With(Terms round) => new(isAdaptive, isConvex, round);

    public override void Step(in ServerSlice slice)
    {
        Invariant.Require(terms is not null);
        int inputs = 1;
        foreach (TensorShape tensor in terms.Shape.Tensors)
        {
            // A bias or a normalisation's scale takes the rate of the weights before it, and does not decay.
            bool isWeight = tensor.Dimensions.Count > 1 && tensor.Length > 0;
            inputs = isWeight ? tensor.Length / tensor.Dimensions[0] : inputs;
            int start = tensor.Offset - slice.Place.Offset;
            (int from, int to) = (Math.Max(0, start), Math.Min(slice.Next.Length, start + tensor.Length));
            if (from < to && !tensor.IsBuffer)
            {
                double? sharedSquare = terms.SharedSquares?.GetValueOrDefault(tensor.Name);
                Step(slice, from..to, terms, terms.RateOf(inputs), isWeight ? terms.Shrinkage : 0, sharedSquare);
            }
        }
    }

    private static string[] NameVectors(bool isAdaptive, bool isConvex) => (isAdaptive, isConvex) switch
    {
        (false, _) => ["lead"],
        (true, false) => ["lead", "second-moment"],
        (true, true) => ["lead", "second-moment", .. CurvatureMemory.Names],
    };

    private void Step(in ServerSlice slice, Range range, Terms round, double rate, double decay, double? sharedSquare)
    {
        ReadOnlySpan<double> mean = slice.Aggregate[range];
        ReadOnlySpan<float> current = slice.Current[range];
        Span<float> next = slice.Next[range], lead = slice.OwnVector(0)[range];
        Span<float> square = isAdaptive ? slice.OwnVector(1)[range] : default;

        // The average gives most weight to the last quarter of the rounds.
        double recency = Math.Max(0.02, 4.0 / (round.Number + 4)), forgetting = Math.Max(round.Forgetting, 1.0 / round.Number);
        double direct = 1 - round.Averaging, delayed = round.Averaging * recency;
        double least = round.Stride ?? round.Gain / (direct + delayed);
        bool adapts = isAdaptive && round is { Coasts: false, Stride: null };
        (double factor, double perWork) = (slice.Round.RateFactor * (round.Coasts ? CoastingRate : 1), 1 / round.Work);
        for (int i = 0; i < next.Length; i++)
        {
            double change = round.Coasts ? 0 : mean[i] - (decay * current[i]), step = least * change;
            if (adapts)
            {
                double gradient = change * perWork;
                double moment = square[i] + (forgetting * ((sharedSquare ?? (gradient * gradient)) - square[i]));
                double adam = rate * Math.Clamp(gradient / (Math.Sqrt(moment) + Epsilon), -NormalisedMax, NormalisedMax);
                (square[i], step) = ((float)moment, Math.Abs(adam) > Math.Abs(step) ? adam : step);
            }

            double ahead = lead[i] + step;
            lead[i] = (float)((1 - recency) * ahead);
            next[i] = (float)(current[i] + (factor * ((direct * step) + (delayed * ahead))));
        }
    }

    /// <param name="Work">The local rate times the local steps, which turns an update into a gradient.</param>
    /// <param name="Averaging">The average's share of the global model.</param>
    /// <param name="Forgetting">The least weight of a round in the second moment.</param>
    /// <param name="RateOf">Returns Adam's rate for a layer with the given number of inputs.</param>
    /// <param name="Gain">The shortest step, as a multiple of the mean update.</param>
    /// <param name="Decay">The L2 penalty on the weights.</param>
    internal sealed record Terms(
        ModelShape Shape, int Number, double Work, double Averaging, double Forgetting, Func<int, double> RateOf, double Gain,
        double Decay)
    {
        /// <summary>Whether the step ignores the updates, and slowly follows the momentum.</summary>
        public bool Coasts { get; init; }

        /// <summary>If set, the hidden model moves by this multiple of the mean update, and takes no Adam step.</summary>
        public double? Stride { get; init; }

        /// <summary>The mean squared gradient of each tensor whose weights share a second moment.</summary>
        public IReadOnlyDictionary<string, double?>? SharedSquares { get; init; }

        /// <summary>The share of a weight that the penalty subtracts from its update.</summary>
        public double Shrinkage => Math.Min(0.1, Decay * Work);
    }
}
