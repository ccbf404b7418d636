namespace FedActors.Analyses.Privacy;

/// <summary>Sizes the noise of a study's queries. Decision 39 has the argument.</summary>
/// <param name="analyses">The number of analyses, which get equal parts of the budget.</param>
/// <param name="left">The part of the budget that the survey of scales has left to them.</param>
internal sealed class StudyNoise(Study study, int analyses, double left = 1)
{
    /// <summary>The limit on the sum of a question's shares, which allows for rounding.</summary>
    public const double SharesMax = 1 + 1e-9;

    // Extra noise that covers rounding errors in norms and shares, and the gap between a sum of discrete Gaussians and one.
    private const double Margin = 1 + 1e-6;
    private const int ValuesMax = 1 << 18, KnownMax = 1024;

    // Each review of a run searches for the epsilon that is left, and mostly tries the same values.
    private static readonly ConcurrentDictionary<(double Epsilon, double Delta), double> s_multipliers = new();

    private readonly StudyGuarantee _privacy = study.Privacy!;
    private readonly double _multiplier = Multiplier(study.Privacy!.Epsilon, study.Privacy.Delta);

    /// <summary>Returns the noise multiplier of the single Gaussian release that costs as much as a whole run.</summary>
    public static double Multiplier(double epsilon, double delta)
    {
        if (s_multipliers.Count >= KnownMax)
        {
            s_multipliers.Clear();
        }

        return s_multipliers.GetOrAdd((epsilon, delta), _ => NoiseCalibration.NoiseMultiplier(
            new RdpAccountant(), noise => [new PrivacyEvent.SampledGaussian(noise, 1, 1)], epsilon, delta));
    }

    /// <exception cref="AnalysisException">The query declares no sensitivity, or is too large.</exception>
    public NoisyLayout For(SumLayout layout)
    {
        (double norm, double share, AskedPeople people) = layout.Sensitivity
            ?? throw new AnalysisException("a query declares no sensitivity. Call WithSensitivity on the layout of every query.");
        share *= left;
        int honest = study.Recipe == PrivateRecipe.Elastic ? 1 : study.Sites.Count - _privacy.Colluders;
        int length = layout.Fields.Sum(field => field.Length);
        double own = Margin * _multiplier * _privacy.SitesPerPerson / Math.Sqrt(share / analyses * honest);

        // The grid is as fine as the sampler allows.
        double steps = Math.ScaleB(1, Math.ILogB(DiscreteGaussian.StddevMax / 2 / Math.Max(1, own)));
        norm *= _privacy.AveragesRows ? 1 : _privacy.RowsPerPerson;
        return length is 0 or > ValuesMax
            ? throw new AnalysisException(
                $"an answer would have {length} values; 1 to {ValuesMax} are allowed. Use fewer levels.")
            : new(layout, length, share / analyses, norm, steps, own * steps, own * norm * Math.Sqrt(study.Sites.Count))
            {
                People = people, AveragesRows = _privacy.AveragesRows,
            };
    }
}

/// <summary>One analysis's part of a noisy answer, with one integer for each value of its layout.</summary>
/// <param name="Share">The part of the run's budget.</param>
/// <param name="Norm">The bound on one person's contribution.</param>
/// <param name="Steps">The integer that represents the norm.</param>
/// <param name="SiteDeviation">The standard deviation of one site's noise, in integers.</param>
/// <param name="Deviation">The standard deviation of all sites' noise, in the units of the values.</param>
internal sealed record NoisyLayout(
    SumLayout Layout, int Length, double Share, double Norm, double Steps, double SiteDeviation, double Deviation)
{
    public AskedPeople People { get; init; }

    /// <inheritdoc cref="StudyGuarantee.AveragesRows"/>
    public bool AveragesRows { get; init; }

    /// <summary>See <see cref="PrivateSeat.Weight"/>.</summary>
    public double Weight { get; private init; } = 1;

    public NoisyLayout Weigh(double weight) => this with { Weight = weight, Share = Share * weight * weight };

    /// <summary>Returns the sum of the people's clipped contributions, without noise.</summary>
    public long[] Sum(IEnumerable<double[][]> people, RowAnswer answer)
    {
        (long[] total, var own) = (new long[Length], new PersonContribution(Length));
        foreach (double[][] person in people)
        {
            try
            {
                foreach (double[] row in person)
                {
                    answer(row, own);
                }
            }
            catch (Exception)
            {
                // A failure would reveal that such a row exists, so the person adds nothing instead.
                own.Add(0, double.NaN);
            }

            own.MoveTo(total, AveragesRows ? Norm * Math.Max(1, person.Length) : Norm, Weight * Steps);
        }

        return total;
    }

    public SumReader Read(ReadOnlySpan<long> total)
    {
        (long[] encoded, int at) = (new long[Layout.Length], 0);
        foreach (AnswerField field in Layout.Fields)
        {
            for (int i = 0; i < field.Length; i++)
            {
                double value = total[at++] * Norm / Steps;
                if (field.Kind == FieldKind.Exact)
                {
                    WideSum.Add(encoded.AsSpan(field.Offset + (i * WideSum.Length), WideSum.Length), value);
                }
                else
                {
                    encoded[field.Offset + i] = (long)Math.Round(value);
                }
            }
        }

        return new SumReader(Layout, encoded) { NoiseDeviation = Deviation };
    }
}
