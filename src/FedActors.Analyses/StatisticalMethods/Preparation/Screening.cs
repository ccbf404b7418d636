using FedActors.Analyses.Numerics;

namespace FedActors.Analyses.StatisticalMethods.Preparation;

/// <summary>
/// What must be checked before any method sees a run's derived columns: their conditions, together with those of the run's
/// formulas, and their components. Under masks, two rounds give the totals by which a site may decide.
/// </summary>
internal sealed class Screening
{
    private const string Field = "screening of expressions";

    /// <param name="terms">The computed terms of the run's formulas.</param>
    public Screening(IReadOnlyDictionary<string, string>? derived, IEnumerable<Expression> terms)
    {
        Expression[] columns = [.. DerivedColumn.Parse(derived).Select(column => column.Expression)];

        // The implicit column "site" is in no table. Each site checks a model that uses it by its own rows.
        IEnumerable<Expression> ofTerms = terms.SelectMany(Grammar.Conditions)
            .Where(condition => condition.Columns.All(column => Wording.Key(column.Text) != Study.SiteColumn));
        Conditions = [.. columns.SelectMany(Grammar.Conditions).Concat(ofTerms).DistinctBy(condition => $"{condition}")];
        Components = [.. columns.SelectMany(Grammar.Components).DistinctBy(part => $"{part}")];
    }

    public IReadOnlyList<Expression> Conditions { get; }

    public IReadOnlyList<Expression> Components { get; }

    public bool IsEmpty => Conditions.Count + Components.Count == 0;

    private int CountsLength => ConditionCounts.Length(Conditions.Count);

    private int ProductsLength => Components.Count == 0 ? 0 : SymmetricSystem.PackedLength(1 + Components.Count);

    /// <summary>Returns null if the study needs no totals. If its sites may change, each decides by its own rows.</summary>
    public ScreeningTotals? Start(Study study) => IsEmpty || study is not { IsMasked: true, CellMin: > 1, Core: null } ? null
        : new(CountsLength == 0 ? [] : null, ProductsLength == 0 ? [] : null);

    public bool IsComplete(ScreeningTotals? totals) =>
        totals?.Counts?.Length == CountsLength && totals.Products?.Length == ProductsLength;

    /// <summary>
    /// Prepares the check of a site's components. If few rows lack the same inputs, the table sets them apart and the
    /// expressions do not, so those rows are checked by the values that they have.
    /// </summary>
    /// <param name="components">The values of each of <see cref="Components"/>.</param>
    public Leverage LeverageOf(int rows, double[][] components, int cellMin, People people)
    {
        double[][] inputs = [.. components.Where((_, at) => Components[at].Kind == NodeKind.Column)];
        return new Leverage(rows, components).Imputing([.. Enumerable.Range(0, rows)
            .Where(row => inputs.Any(input => double.IsNaN(input[row])))
            .GroupBy(row => string.Concat(inputs.Select(input => double.IsNaN(input[row]) ? '1' : '0')))
            .Where(alike => Threshold.IsFew(people.Subset([.. alike]).All, cellMin)).SelectMany(alike => alike)]);
    }

    /// <summary>The counts come first, because the products would disclose the rows of a rare condition.</summary>
    public SumLayout AddTo(SumLayout layout, ScreeningTotals? known) => known is not { IsOpen: true } ? layout
        : known.Counts is null ? layout.Fixed(SumTopic.Expressions, Field, CountsLength)
        : layout.Exact(SumTopic.Expressions, Field, ProductsLength);

    public static void Answer(ScreeningTotals known, ScreenedRows rows, SumWriter sum)
    {
        if (known.Counts is null)
        {
            rows.Counts.CopyTo(sum.Integers(Field));
        }
        else
        {
            rows.Leverage.Products().CopyTo(sum.Values(Field));
        }
    }

    /// <exception cref="MalformedInputException">A condition singles out a few rows.</exception>
    public ScreeningTotals Update(ScreeningTotals known, SumReader total, int cellMin) =>
        known.Counts is not null ? known with { Products = total.Values(Field) }
        : ConditionCounts.Rare(Conditions, total.Integers(Field), cellMin) is not { } rare
        ? known with { Counts = total.Integers(Field) }
        : throw new MalformedInputException("study", $"across all sites, {rare} singles out fewer rows than the sites' "
            + $"disclosure threshold of {cellMin} (node.policy.cell-min). Move the limit, or remove the condition.");
}

/// <summary>The totals over all sites. Each is null until its round has ended.</summary>
internal sealed record ScreeningTotals(long[]? Counts, double[]? Products)
{
    [JsonIgnore]
    public bool IsOpen => Counts is null || Products is null;
}

/// <summary>A site's part of a <see cref="Screening"/>.</summary>
/// <param name="Counts">See <see cref="ConditionCounts.Of"/>.</param>
internal sealed record ScreenedRows(long[] Counts, Leverage Leverage, People People);
