using FedActors.Analyses.PrivateMethods;

namespace FedActors.Analyses.Privacy;

/// <summary>A request for one histogram of each surveyed column.</summary>
/// <param name="Columns">Positions in <c>person-privacy.numbers</c>. Without any, the query counts the people.</param>
/// <param name="Bounds">The range of each column's equal cells; null for cells by order of magnitude.</param>
internal sealed record SurveyQuery(double Share, int[] Columns, double[][]? Bounds = null)
{
    /// <summary>What a row adds to each histogram; null for 1.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public double[]? Weights { get; init; }
}

/// <summary>What a survey has found.</summary>
/// <param name="Bounds">The bounds of each column in <c>person-privacy.numbers</c>.</param>
/// <param name="Left">The part of the run's budget that remains for its analyses.</param>
/// <param name="Hidden">The positions of the columns whose scale the noise hides.</param>
internal sealed record MeasuredScales(double[][] Bounds, double Left, int[] Hidden)
{
    public static bool AreEqual(MeasuredScales? one, MeasuredScales? other) => one?.Left == other?.Left
        && (one?.Bounds ?? []).SelectMany(bounds => bounds).SequenceEqual((other?.Bounds ?? []).SelectMany(bounds => bounds));
}

/// <param name="Query">The next query; null if the survey is complete.</param>
/// <param name="Noise">The standard deviation of the noise in a count that gets the whole budget.</param>
/// <param name="HasZeros">Whether a column has many zeros. The equal cells leave zeros out, or they would hide the rest.</param>
internal sealed record SurveyState(
    SurveyQuery? Query, MeasuredScales Scales, double People, double Noise, bool[] HasZeros, int Zooms = 0)
{
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public PrivateRecipe Recipe { get; init; }

    /// <summary>Estimates the counts for another number of sites. They only size the queries and their thresholds.</summary>
    public SurveyState Scale(double factor) => this with { People = People * factor, Noise = Noise * Math.Sqrt(factor) };
}

/// <summary>
/// Finds the bounds of numeric columns from noisy histograms. It counts the people, then the values of each order of magnitude,
/// and then zooms in with equal cells. The more people there are, the less of the budget it takes.
/// </summary>
/// <param name="places">The position of each surveyed column in a row.</param>
/// <param name="outcomes">The positions of the columns whose means are results, so that their few large values matter.</param>
internal sealed class ScaleSurvey(int[] places, int[] outcomes)
{
    private const double CountShare = 0.005, ShareMin = 0.004, MagnitudeShareMax = 0.15, ZoomShareMax = 0.06,
    LaterShareMax = 0.02;

    // A histogram gets enough budget to keep its noise below this part of the people, if the limits above allow.
    private const double NoiseWanted = 1.0 / 200;

    // The same for the outcomes, and the limit on their share of one query.
    private const double OutcomeNoiseWanted = 1.0 / 1000, OutcomeShareMax = 0.04;

    // Another zoom follows for each column whose range has shrunk by this factor.
    private const double ShrinkageMin = 3;
    private const int ZoomsMax = 4;

    public SurveyState Start(PrivateRecipe recipe) =>
        new(new SurveyQuery(CountShare, []), new MeasuredScales([], Left: 1, []), People: 0, Noise: 0, HasZeros: [])
        {
            Recipe = recipe,
        };

    /// <exception cref="AnalysisException">The query does not fit the run.</exception>
    public SumLayout Layout(SurveyQuery query)
    {
        bool hasColumns = query.Columns.All(column => column >= 0 && column < places.Length);
        bool hasBounds = query.Bounds is null
            || (query.Bounds.Length == query.Columns.Length && query.Bounds.All(PersonPrivacy.AreBounds));
        bool hasWeights = query.Weights is null
            || (query.Weights.Length == query.Columns.Length && query.Weights.All(weight => weight is >= 1 and <= 1e6));
        if (!hasColumns || !hasBounds || !hasWeights)
        {
            throw new AnalysisException("the query does not fit person-privacy.numbers.");
        }

        int length = Math.Max(1, query.Columns.Length * CountCells(query));
        double squares = query.Weights?.Sum(weight => weight * weight) ?? query.Columns.Length;
        return NoisySums.Declare(SumTopic.NoisyScales, length, Math.Sqrt(Math.Max(1, squares)), query.Share);
    }

    public RowAnswer Answer(SurveyQuery query)
    {
        if (query.Columns is [])
        {
            return (_, sum) => sum.Add(0, 1);
        }

        int cells = CountCells(query);
        return (row, sum) =>
        {
            for (int i = 0; i < query.Columns.Length; i++)
            {
                double value = row[places[query.Columns[i]]];
                int? cell = query.Bounds is null ? MagnitudeCells.Find(value) : EqualCells.Find(value, query.Bounds[i]);
                if (cell is not null)
                {
                    sum.Add((i * cells) + cell.Value, query.Weights?[i] ?? 1);
                }
            }
        };
    }

    public SurveyState Update(SurveyState state, NoisySums sums)
    {
        SurveyQuery asked = state.Query!;
        state = state with { Scales = state.Scales with { Left = state.Scales.Left - asked.Share } };
        if (asked.Columns is [])
        {
            state = state with { People = Math.Max(sums.Deviation, sums.Values[0]),
                Noise = sums.Deviation * Math.Sqrt(asked.Share) };
            int[] all = [.. Enumerable.Range(0, places.Length)];
            return state with { Query = PlanQuery(state, all, MagnitudeShareMax) };
        }

        NoisySums Divide(double[] totals, double weight) => new([.. totals.Select(sum => sum / weight)], sums.Deviation / weight);
        NoisySums[] histograms =
            [.. sums.Values.Chunk(CountCells(asked)).Select((own, i) => Divide(own, asked.Weights?[i] ?? 1))];
        return asked.Bounds is null ? ReadMagnitudes(state, histograms) : ReadZoom(state, histograms);
    }

    private static int CountCells(SurveyQuery query) => query.Bounds is null ? MagnitudeCells.Count : EqualCells.Count;

    private Coverage ChooseCoverage(SurveyState state, int column) => state.Recipe switch
    {
        PrivateRecipe.First => Coverage.Bulk,
        _ => outcomes.Contains(places[column]) ? Coverage.Tails : Coverage.Peaks,
    };

    private SurveyQuery PlanQuery(SurveyState state, int[] columns, double shareMax)
    {
        double ShareFor(double noise) => Math.Pow(state.Noise / (noise * state.People), 2);
        bool IsOutcome(int column) => ChooseCoverage(state, column) == Coverage.Tails;
        double share = Math.Clamp(columns.Length * ShareFor(NoiseWanted), ShareMin, shareMax), usual = share / columns.Length;
        if (!columns.Any(IsOutcome))
        {
            return new(share, columns);
        }

        double raised = Math.Min(ShareFor(OutcomeNoiseWanted), Math.Min(shareMax, OutcomeShareMax) / columns.Count(IsOutcome));
        double[] shares = Array.ConvertAll(columns, column => IsOutcome(column) ? Math.Max(usual, raised) : usual);
        return new(shares.Sum(), columns) { Weights = Array.ConvertAll(shares, own => Math.Sqrt(own / usual)) };
    }

    private SurveyState ReadMagnitudes(SurveyState state, NoisySums[] histograms)
    {
        int peaksMax = state.Recipe == PrivateRecipe.First ? 1 : MagnitudeCells.Count;
        double[]?[] found =
            Array.ConvertAll(histograms, own => MagnitudeCells.FindBounds(own.Values, own.Deviation, state.People, peaksMax));
        int[] all = [.. Enumerable.Range(0, found.Length)];
        state = state with
        {
            HasZeros = Array.ConvertAll(histograms, own => MagnitudeCells.HasZeros(own.Values, own.Deviation)),
            Scales = state.Scales with
            {
                // Clamped to these bounds, a column still tells zero from positive values.
                Bounds = Array.ConvertAll(found, bounds => bounds ?? [0, 1]),
                Hidden = Array.FindAll(all, column => found[column] is null),
            },
        };
        return Zoom(state, [.. all.Except(state.Scales.Hidden)], ZoomShareMax);
    }

    private SurveyState ReadZoom(SurveyState state, NoisySums[] histograms)
    {
        double[][] bounds = [.. state.Scales.Bounds];
        List<int> shrunk = [];
        foreach ((int column, (double[] counts, double noise)) in state.Query!.Columns.Zip(histograms))
        {
            (double[] before, Coverage wanted) = (bounds[column], ChooseCoverage(state, column));
            double[] Trim(Coverage coverage)
            {
                double[] ends = EqualCells.Trim(before, counts, noise, coverage);
                return state.HasZeros[column] ? [Math.Min(0, ends[0]), Math.Max(0, ends[1])] : ends;
            }

            // A thin tail may be noise, so it does not prevent a closer look.
            double[] after = Trim(wanted == Coverage.Tails ? Coverage.Peaks : wanted);
            bounds[column] = Trim(wanted);
            if (ShrinkageMin * (after[1] - after[0]) < before[1] - before[0])
            {
                shrunk.Add(column);
            }
        }

        return Zoom(state with { Scales = state.Scales with { Bounds = bounds } }, [.. shrunk], LaterShareMax);
    }

    private SurveyState Zoom(SurveyState state, int[] columns, double shareMax)
    {
        if (columns is [] || state.Zooms == ZoomsMax)
        {
            return state with { Query = null };
        }

        double[][] bounds = Array.ConvertAll(columns, column => state.Scales.Bounds[column]);
        return state with { Query = PlanQuery(state, columns, shareMax) with { Bounds = bounds }, Zooms = state.Zooms + 1 };
    }
}
