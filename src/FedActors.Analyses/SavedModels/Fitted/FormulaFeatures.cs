using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.StatisticalMethods.Formulas;

namespace FedActors.Analyses.SavedModels.Fitted;

/// <summary>Presents new rows as the columns of the study in which a formula was fitted.</summary>
internal sealed class FormulaFeatures(FittedModel model) : ModelFeatures(model.Schema, GapPolicy.Refuse)
{
    // A term this many times as large as the linear predictor's scale needs more digits than float32 has.
    private const double WideScales = 1e3;

    private readonly ModelFrame _frame = model.Frame;

    public override SchemaColumn? Label { get; } =
        model is { Family: not null, Frame.Response.Variable: { IsComputed: false, Column: var outcome } }
            ? FittedModel.ReadingOf(outcome, outcome.Levels)
            : null;

    public override string[] Sources => field ??= base.Sources;

    public override IEnumerable<string> OptionalColumns { get; } = [.. model.Frame.Formula.OptionalColumns];

    /// <summary>Timestamps, and the inputs of computed terms, where rounding could move a value across a break.</summary>
    public override IEnumerable<string> WideColumns => model.Design.Columns
        .Where((_, at) => Math.Abs(model.Coefficients[at] * model.Design.Coding.Centres[at]) > WideScales * model.Scale)
        .Select(column => _frame.Variables[column.Factors[0].Variable]).Concat(Variables.Where(each => each.IsComputed))
        .SelectMany(variable => variable.Inputs).Where(input => input.Levels is null).Select(input => input.Name).Distinct();

    private IEnumerable<Variable> Variables => _frame.Variables.Concat(_frame.Offsets);

    public SiteData Compute(InputBlock rows) => rows.GetFeatures(ToData);

    /// <summary>Replaces each row's label by the formula's outcome, which can be a function of it.</summary>
    public override void Prepare(InputBlock rows)
    {
        if (Label is null)
        {
            return;
        }

        foreach ((int row, double truth) in _frame.Outcome(Compute(rows)).Index())
        {
            bool isKnown = Schema.Label.IsClass ? truth is 0 or 1 : ModelFrame.IsUsable(truth);
            rows.Truths[row] = isKnown && !double.IsNaN(rows.Truths[row]) ? truth : double.NaN;
        }
    }

    public override string DescribeFailure(InputBlock rows, int row)
    {
        SiteData data = Compute(rows);
        if (Variables.FirstOrDefault(each => !double.IsFinite(each.Values(data)[row])) is not { } cause)
        {
            return "the row's values are too large to compute a prediction";
        }

        return double.IsNaN(cause.CoreValues(data)[row])
            ? $"{cause.Name} is missing: an input is missing or outside the breaks"
            : $"{cause.Name}: {Grammar.Requirement(cause.Node)}";
    }

    public override string[] Export(OnnxGraph graph, string[] columns) => [.. Schema.Columns.Zip(
        columns, (column, values) => column.HasCategories ? graph.LookUp([.. MapLevels(column), double.NaN], values) : values)];

    /// <summary>Returns the study's index for each of the model's levels. A study can have levels that the fit lacks.</summary>
    private double[] MapLevels(SchemaColumn column)
    {
        List<string> levels = [.. _frame.Study.Column(column.Name).Levels!];
        return [.. column.Categories.Select(level => levels.IndexOf(level))];
    }

    private SiteData ToData(InputBlock rows)
    {
        Dictionary<string, double[]> columns = new() { [Schema.Label.Name] = [.. rows.Truths] };
        foreach ((int at, SchemaColumn column) in Schema.Columns.Index())
        {
            double[] values = rows.CopyColumn(at);
            if (column.HasCategories)
            {
                double[] levels = MapLevels(column);
                values = Array.ConvertAll(values, level => double.IsNaN(level) ? level : levels[(int)level]);
            }

            columns[column.Name] = values;
        }

        return new SiteData(rows.Count, columns);
    }
}
