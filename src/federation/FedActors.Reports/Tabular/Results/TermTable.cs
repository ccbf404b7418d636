using static FedActors.Reports.Tabular.Results.ResultDocument;

namespace FedActors.Reports.Tabular.Results;

/// <summary>
/// A table of a model's terms with a forest plot. The levels of a category are listed under its name, reference level first.
/// </summary>
internal sealed class TermTable
{
    private const string Intercept = "(Intercept)";

    private readonly AnalysisResult _result;
    private readonly IReadOnlyList<TermEstimate> _terms;
    private readonly ForestPlot _plot;

    private TermTable(AnalysisResult result, IReadOnlyList<TermEstimate> terms)
    {
        (_result, _terms) = (result, terms);
        Interval[] plotted = [.. terms.Select(Plotted).OfType<Interval>()];
        _plot = HasRatios ? ForestPlot.Ratios(plotted) : ForestPlot.Linear(plotted, 0);
    }

    private bool HasRatios => _result.RatioName is not null;

    /// <summary>
    /// The intercept if it is shown in the footnote; otherwise null. In a table of ratios, the exponentiated intercept is not a
    /// ratio, so it has a row only if the model has no other terms.
    /// </summary>
    private TermEstimate? Footnoted => !HasRatios || _terms.Count == 1 ? null
        : _terms.FirstOrDefault(term => term is { Name: Intercept, Estimate: not null, Note: null });

    public static void Draw(ResultDocument page, AnalysisResult result)
    {
        if (result.Terms is not { Count: > 0 } terms)
        {
            return;
        }

        var table = new TermTable(result, terms);
        string name = StudyNumbers.Capitalised(result.RatioName ?? "coefficient");
        string[] heads = ["Term", $"{name} (95% CI)", table.HasRatios ? "Coefficient (SE)" : "SE", "p"];
        page.Table($"{name}s with 95% confidence intervals", heads, table.Rows(), table.Note(), table._plot);
    }

    private IEnumerable<string> Rows()
    {
        string? previous = null;
        foreach (TermEstimate term in _terms.Where(term => term != Footnoted).OrderBy(term => term.Name == Intercept))
        {
            (string Column, string Level, string Reference)? category = CategoryOf(term);
            if (category is var (column, _, reference) && column != previous)
            {
                yield return Row(column, ["", "", ""], _plot.Strip(null));
                yield return Row($" {reference}", ["Reference", "", ""], _plot.Strip(null, isReference: true));
            }

            previous = category?.Column;
            string name = category is { } one ? $" {one.Level}" : term.Name == Intercept ? "Intercept" : term.Label ?? term.Name;
            yield return Row(name, Cells(term), _plot.Strip(Plotted(term)));
        }
    }

    private (string Column, string Level, string Reference)? CategoryOf(TermEstimate term)
    {
        foreach ((string column, string reference) in _result.References ?? new Dictionary<string, string>())
        {
            (string label, string before, string after) = (term.Label ?? "", $"{column}: ", $" vs {reference}");
            if (label.StartsWith(before, StringComparison.Ordinal) && label[before.Length..].EndsWith(after, StringComparison.Ordinal))
            {
                return (column, label[before.Length..^after.Length], reference);
            }
        }

        return null;
    }

    private string[] Cells(TermEstimate term)
    {
        if (term is not { Estimate: { } estimate, Note: null })
        {
            return [$"<i>{Text(Absent(term.Note))}</i>", Dash, Dash];
        }

        string shown = Number(Shown(term) is { } interval ? StudyNumbers.WithInterval(interval, HasRatios) : null);
        string? error = term.StandardError is not { } known ? HasRatios ? StudyNumbers.Value(estimate) : null
            : HasRatios ? StudyNumbers.WithError(estimate, known) : StudyNumbers.Value(known);
        return [shown, Number(error), Number(term.PValue is { } p ? StudyNumbers.PValue(p) : null)];
    }

    private static string Absent(string? note) => note switch
    {
        "collinear" => "Dropped (collinear)",
        null => "Not estimable",
        _ => $"Not estimable ({note})",
    };

    private Interval? Shown(TermEstimate term) =>
        HasRatios ? term.Ratio : term.Estimate is { } estimate ? new Interval(estimate, term.Lower, term.Upper) : null;

    private Interval? Plotted(TermEstimate term) => term.Name == Intercept || term.Note is not null ? null : Shown(term);

    private string Note()
    {
        HashSet<string?> grouped = [.. _terms.Select(term => CategoryOf(term)?.Column)];
        string[] others = [.. (_result.References ?? new Dictionary<string, string>())
            .Where(pair => !grouped.Contains(pair.Key)).Select(pair => $"{pair.Key} = {pair.Value}")];
        return $"CI, confidence interval; SE, standard error.{(HasRatios ? " The axis is logarithmic." : "")}"
            + (_terms.Select(Plotted).OfType<Interval>().Any(_plot.Exceeds) ? " An arrow marks an interval that extends beyond "
                + "the axis." : "")
            + " The effect of a numeric term is per unit."
            + (Footnoted is { } intercept ? $" Intercept (SE): {Cells(intercept)[1]}." : "")
            + (others.Length > 0 ? $" Reference levels: {string.Join("; ", others)}." : "")
            + (_terms.Any(term => term.Note == "collinear") ? " A collinear term is a linear combination of the terms before "
                + "it." : "")
            + (_terms.Any(term => term.Note == "separation") ? " A term with separation has no finite estimate." : "");
    }
}
