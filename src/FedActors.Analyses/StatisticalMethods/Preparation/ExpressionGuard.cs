using FedActors.Analyses.Numerics;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.StatisticalMethods.Preparation;

/// <summary>
/// The disclosure rules for a model's expressions. They apply to the totals under masks, and to a site's own rows if its sums
/// can be told apart.
/// </summary>
internal sealed class ExpressionGuard
{
    public const string Combination = "a combination of the formula's expressions and columns";

    private readonly ModelFrame _frame;
    private readonly Expression[] _components;
    private readonly Design _design;

    public ExpressionGuard(ModelFrame frame)
    {
        Expression[] computed = [.. frame.AllVariables.Where(variable => variable.IsComputed).Select(variable => variable.Core)];
        int[][] levels = [.. frame.Variables.Select(variable => Enumerable.Range(0, variable.Levels?.Count ?? 0).ToArray())];
        (_frame, _design) = (frame, new Design(frame, new Coding(levels, new double[Design.ColumnsMax])));
        Conditions = [.. computed.SelectMany(Grammar.Conditions).DistinctBy(condition => $"{condition}")];
        _components = [.. computed.SelectMany(Grammar.Components).DistinctBy(part => $"{part}")
            .Where(part => part.Evaluate(frame.Study, data: null).Type != SeriesType.Category)];
    }

    public IReadOnlyList<Expression> Conditions { get; }

    public int ProductCount => SymmetricSystem.PackedLength(1 + _design.Columns.Count + _components.Length);

    public long[] Counts(ISiteData data) =>
        ConditionCounts.Of([.. Conditions.Select(condition => condition.Evaluate(_frame.Study, data).Values)], data.People);

    /// <summary>The parts of each expression are included, because a tiny multiple of one would be lost in the whole.</summary>
    public Leverage LeverageOf(ISiteData data) => new(data.Rows, _design.Columns.Select((_, column) =>
    {
        var values = new double[data.Rows];
        _design.Fill(data, column, 0, values);
        return values;
    }).Concat(_components.Select(part => part.Evaluate(_frame.Study, data).Values)));

    /// <exception cref="DisclosureException">The site's sums can be told apart, and would single out a few rows.</exception>
    public void RequireAtSite(ISiteData data)
    {
        bool isOwn = !data.IsMasked
            || _frame.AllVariables.Any(variable => variable.Inputs.Contains(_frame.Study.Find(Study.SiteColumn)));
        if (isOwn && data.CellMin > 1 && (ConditionCounts.Rare(Conditions, Counts(data), data.CellMin)
            ?? (LeverageOf(data) is var rows && rows.SinglesOut(rows.Products(), data.CellMin, data.People)
                ? Combination : null)) is { } rare)
        {
            throw new DisclosureException(
                $"{rare} singles out fewer {data.People.Unit} than node.policy.cell-min = {data.CellMin}. Simplify "
                + $"the formula, or {(data.IsMasked ? "remove the term site" : "use secure aggregation with three or more sites")}");
        }
    }
}
