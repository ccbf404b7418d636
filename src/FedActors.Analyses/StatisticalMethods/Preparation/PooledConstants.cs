using FedActors.Analyses.StatisticalMethods.Describe;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Preparation;

/// <summary>The state of the search for the constants of <c>scale</c> and <c>ns</c> terms. It is also the query.</summary>
/// <param name="Means">The mean of each term's input; null before the first round.</param>
/// <param name="Deviations">Their standard deviations; null before the second round.</param>
/// <param name="Moved">The terms with a knot that the disclosure threshold has moved.</param>
internal sealed record ConstantSearch(long Rows, double[]? Means, double[]? Deviations, RankSearch[] Searches, int[] Moved)
{
    [JsonIgnore]
    public bool IsOpen => Deviations is null || Searches.Any(search => search.IsOpen);
}

/// <summary>Finds pooled means, standard deviations and quantiles (R's type 7) from sums and counts.</summary>
internal sealed class PooledConstants(ModelFrame frame)
{
    private const int Cuts = Quartiles.CutCount;

    // A search runs over the values of all rows, or over each person's least or greatest value.
    private const int OfRows = 0, OfLeast = 1, OfGreatest = 2;

    public IReadOnlyList<Variable> Terms { get; } =
        [.. frame.Variables.Where(variable => variable.Pooled is { NeedsRows: true })];

    private int CellMin => frame.Study.CellMin;

    public SumLayout Layout(ConstantSearch query) => query.Deviations is null
        ? ValueChecks.AddTo(new SumLayout(), frame).Count(SumTopic.Terms, "rows").Exact(SumTopic.Terms, "sums", Terms.Count)
            .WithPeople(SumTopic.Terms, frame.Study, 1)
        : new SumLayout().Fixed(SumTopic.Terms, "below", query.Searches.Length * Cuts)
            .Fixed(SumTopic.Terms, "upTo", query.Searches.Length * Cuts);

    public void Answer(ConstantSearch query, ISiteData data, SumWriter sum)
    {
        if (query.Deviations is not null)
        {
            Count(query.Searches, data, sum);
        }
        else if (ValueChecks.Pass(frame, data, sum))
        {
            if (!data.IsMasked)
            {
                Census.RequireAnswerable(frame, data);
            }

            sum.Integers("rows")[0] = data.Rows;
            sum.WritePeople(frame.Study, () => [data.People.All]);
            foreach ((int at, Variable term) in Terms.Index())
            {
                sum.Values("sums")[at] = term.CoreValues(data).ToArray()
                    .Sum(value => query.Means is { } means ? (value - means[at]) * (value - means[at]) : value);
            }
        }
    }

    public ConstantSearch Update(ConstantSearch state, SumReader total)
    {
        if (state.Deviations is not null)
        {
            return Refine(state, [.. total.Integers("below").Chunk(Cuts)], [.. total.Integers("upTo").Chunk(Cuts)]);
        }

        ValueChecks.Require(frame, total);
        long rows = total.Integers("rows")[0], people = total.ReadPeople(frame.Study)?[0] ?? rows;
        if (state.Means is null)
        {
            return people >= 2 * CellMin
                ? state with { Rows = rows, Means = [.. total.Values("sums").Select(sum => sum / rows)] }
                : throw Terms[0].Node.Error(
                    $"{Terms[0].Name} needs at least {2 * CellMin} {(frame.Study.CountsPeople ? "people" : "complete rows")}.");
        }

        // No value is further than sqrt(n) standard deviations from the mean.
        double[] deviations = [.. total.Values("sums").Select(squares => Math.Sqrt(squares / (rows - 1)))];
        (int Over, long Rank)[] bounds = people < rows ? [(OfLeast, CellMin - 1), (OfGreatest, people - CellMin)] : [];
        IEnumerable<RankSearch> SearchesOf(Variable term, int at) =>
            RanksOf(term, rows).SelectMany(rank => bounds.Prepend((Over: OfRows, Rank: Allowed(rank, rows)))).Distinct()
                .Select(each => new RankSearch(
                    Quartiles.Around(at, each.Over, state.Means[at], deviations[at] * Math.Sqrt(rows) / 2), each.Rank));
        return state with { Deviations = deviations, Searches = [.. Terms.SelectMany(SearchesOf)] };
    }

    public Dictionary<string, double[]> Read(ConstantSearch state)
    {
        return Terms.Index().ToDictionary(each => each.Item.Name, double[] (each) => each.Item.Pooled is { IsSpline: true } spline
            ? [.. spline.Knots.Select(knot => knot.IsQuantile ? Quantile(each.Index, knot.Value * (state.Rows - 1)) : knot.Value)]
            : [state.Means![each.Index], state.Deviations![each.Index]]);

        double Quantile(int term, double rank)
        {
            double At(double whole) => Bounded(state.Searches, state.Searches.Single(search =>
                (search.Cuts.Column, search.Cuts.Group, search.Rank) == (term, OfRows, Allowed((long)whole, state.Rows))));
            return At(Math.Floor(rank)) + ((rank - Math.Floor(rank)) * (At(Math.Ceiling(rank)) - At(Math.Floor(rank))));
        }
    }

    /// <summary>Returns the value that a search has found, moved inwards until enough people are on each side.</summary>
    private static double Bounded(RankSearch[] all, RankSearch search)
    {
        double? Bound(int over) =>
            Array.Find(all, each => (each.Cuts.Column, each.Cuts.Group) == (search.Cuts.Column, over))?.Value;
        return Math.Min(Math.Max(search.Value!.Value, Bound(OfLeast) ?? double.MinValue), Bound(OfGreatest) ?? double.MaxValue);
    }

    private static IEnumerable<long> RanksOf(Variable term, long rows) => term.Pooled!.Knots.Where(knot => knot.IsQuantile)
        .SelectMany(knot => new[] { (long)Math.Floor(knot.Value * (rows - 1)), (long)Math.Ceiling(knot.Value * (rows - 1)) });

    private static int CountBelow(double[] sorted, double cut)
    {
        int low = 0;
        for (int high = sorted.Length; low < high;)
        {
            int middle = low + ((high - low) / 2);
            (low, high) = sorted[middle] < cut ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    /// <summary>A knot needs as many rows on each side as the threshold, counting those that equal it.</summary>
    private long Allowed(long rank, long rows) => Math.Clamp(rank, CellMin - 1, rows - CellMin);

    private void Count(RankSearch[] searches, ISiteData data, SumWriter sum)
    {
        if (!data.IsMasked && data.CellMin > 1)
        {
            throw new DisclosureException("finding knots needs a fine histogram, which the site sends only under secure "
                + "aggregation. State them, as in ns(age, knots = c(50, 65), Boundary.knots = c(30, 85))");
        }

        foreach ((int at, RankSearch search) in searches.Index().Where(each => each.Item.IsOpen))
        {
            Variable term = Terms[search.Cuts.Column];
            double[] sorted = data.Cached((typeof(PooledConstants), term.Name, search.Cuts.Group),
                () => Sorted([.. term.CoreValues(data)], search.Cuts.Group));
            for (int cut = 0; cut < Cuts; cut++)
            {
                sum.Integers("below")[(at * Cuts) + cut] = CountBelow(sorted, search.Cuts.At(cut));
                sum.Integers("upTo")[(at * Cuts) + cut] = CountBelow(sorted, Math.BitIncrement(search.Cuts.At(cut)));
            }
        }

        double[] Sorted(double[] values, int over)
        {
            values = over == OfRows ? values : [.. values.Index().GroupBy(row => data.People[row.Index], row => row.Item)
                .Select(person => over == OfLeast ? person.Min() : person.Max())];
            Array.Sort(values);
            return values;
        }
    }

    private ConstantSearch Refine(ConstantSearch state, long[][] below, long[][] upTo)
    {
        RankSearch[] next =
            [.. state.Searches.Select((search, at) => search.IsOpen ? Quartiles.Refine(search, below[at], upTo[at]) : search)];

        // A knot has not moved if the rank that R would take has the same value.
        bool HasMoved(RankSearch search, int at) =>
            search.IsOpen && !next[at].IsOpen && RanksOf(Terms[search.Cuts.Column], state.Rows)
            .Any(rank => Allowed(rank, state.Rows) == search.Rank
                && Quartiles.Refine(search with { Rank = rank }, below[at], upTo[at]).Value != next[at].Value);
        IEnumerable<int> moved = state.Searches.Where(HasMoved)
            .Concat(next.Where(search => search.Value is { } value && Bounded(next, search) != value))
            .Where(search => search.Cuts.Group == OfRows).Select(search => search.Cuts.Column);
        return state with { Searches = next, Moved = [.. state.Moved.Union(moved)] };
    }
}
