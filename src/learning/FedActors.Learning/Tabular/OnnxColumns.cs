namespace FedActors.Learning.Tabular;

/// <summary>
/// The inputs of a graph for a table. Numbers and dates (days since 1970) are float32[rows, 1], with NaN for missing values, and
/// categories are string[rows, 1].
/// </summary>
internal static class OnnxColumns
{
    /// <summary>Adds the inputs. Returns each as float64: a number, the index of a level, or NaN.</summary>
    /// <param name="wide">The columns whose inputs are float64.</param>
    public static string[] Add(OnnxGraph graph, Schema schema, HashSet<string> wide)
    {
        var cells = new Cells(schema.MissingWords);
        return [.. schema.Columns.Select(column => column.HasCategories
            ? AddCategory(graph, column, cells)
            : AddNumber(graph, column, cells, wide.Contains(column.Name)))];
    }

    private static string AddNumber(OnnxGraph graph, SchemaColumn column, Cells cells, bool isWide)
    {
        string values = graph.Cast(graph.Input(column.Name, isWide ? OnnxType.Double : OnnxType.Float, 1), OnnxType.Double);
        foreach (double marker in column.Kind == ColumnKind.Date ? [] : cells.Numbers)
        {
            values = graph.Mask(graph.Apply("Equal", values, isWide ? marker : (float)marker), values);
        }

        return values;
    }

    private static string AddCategory(OnnxGraph graph, SchemaColumn column, Cells cells)
    {
        string text = graph.Input(column.Name, OnnxType.Text, 1);
        string Match(string pattern) => graph.Node("RegexFullMatch", [text], ("pattern", pattern));
        string unlisted = column.OtherCategory is { } other
            ? graph.Mask(Match(cells.MissingPattern()), graph.Number(column.Categories.ToList().IndexOf(other)))
            : graph.Number(double.NaN);

        // The code is the level's index plus 1, or 0 if no level matches.
        string[] matches = [.. column.Categories.Select(level => Match(WordPattern.Of(level, column.Kind == ColumnKind.YesNo)))];
        string codes = graph.Row([.. Enumerable.Range(1, matches.Length)]);
        string code = graph.Reduce("ReduceMax", graph.Apply("Mul", graph.Cast(graph.Join(matches), OnnxType.Double), codes));
        return graph.Apply("Where", graph.Apply("Greater", code, 0), graph.Apply("Sub", code, 1), unlisted);
    }
}
