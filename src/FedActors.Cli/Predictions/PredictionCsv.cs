namespace FedActors.Cli.Predictions;

/// <summary>Writes predictions as CSV. Text that a spreadsheet would interpret as a formula is escaped.</summary>
/// <param name="hasDecimalCommas">Whether numbers use decimal commas and fields are separated by semicolons.</param>
internal sealed class PredictionCsv(TextWriter output, bool hasDecimalCommas)
{
    private const int NumberLengthMax = 32;

    private static readonly SearchValues<char> Formulas = SearchValues.Create("=+-@\t\r");

    private readonly char _delimiter = hasDecimalCommas ? ';' : ',';

    public bool IsFloat64 { get; init; }

    public IReadOnlyList<string> FurtherScores { get; init; } = [];

    public ExplanationNames? Explains { get; init; }

    private string[] ExplanationHeaders =>
        field ??= Explains is null ? [] : [.. ExplanationOutput.Headers(Explains).Select(Quoted)];

    /// <param name="classes">The class names; empty for regression.</param>
    public void WriteHeader(IEnumerable<string> kept, IReadOnlyList<string> classes)
    {
        string[] names =
        [
            .. kept.Select(Text), "prediction", .. classes.Select(name => Quoted($"P({name})")), .. FurtherScores,
            .. ExplanationHeaders, "problem",
        ];
        output.Write($"{string.Join(_delimiter, names)}\n");
    }

    public void Write(Prediction row, IReadOnlyList<string> classes)
    {
        for (int i = 0; i < row.Kept.Count; i++)
        {
            WriteCell(Text(row.Kept[i]));
        }

        if (classes.Count > 0)
        {
            WriteCell(row.Class < 0 ? "" : Text(classes[row.Class]));
        }

        if (row.Problem is null)
        {
            WriteNumbers(row.Scores);
        }
        else
        {
            WriteEmptyCells(Math.Max(1, classes.Count) + FurtherScores.Count);
        }

        WriteExplanation(row);
        output.Write(Text(row.Problem ?? row.Caveat ?? ""));
        output.Write('\n');
    }

    private void WriteExplanation(Prediction row)
    {
        if (row.Explanation is not { } parts)
        {
            WriteEmptyCells(ExplanationHeaders.Length);
            return;
        }

        foreach (string reason in parts.Reasons.Select(ExplanationOutput.Text))
        {
            WriteCell(Text(reason));
        }

        WriteNumbers([.. parts.Contributions.SelectMany(each => each)]);
    }

    /// <summary>Formats a text cell, with a leading apostrophe if a spreadsheet would evaluate it as a formula.</summary>
    private string Text(string cell)
    {
        bool isFormula = cell.Length > 0 && Formulas.Contains(cell[0]) && !IsNumber(cell);
        return Quoted(isFormula ? $"'{cell}" : cell);
    }

    private bool IsNumber(string cell) =>
        double.TryParse(hasDecimalCommas ? cell.Replace(',', '.') : cell, CultureInfo.InvariantCulture, out _);

    private string Quoted(string cell) =>
        cell.AsSpan().ContainsAny("\"\r\n") || cell.Contains(_delimiter, StringComparison.Ordinal)
            ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\""
            : cell;

    private void WriteNumbers(IReadOnlyList<double> values)
    {
        Span<char> text = stackalloc char[NumberLengthMax];
        for (int i = 0; i < values.Count; i++)
        {
            _ = IsFloat64 ? values[i].TryFormat(text, out int length, provider: CultureInfo.InvariantCulture)
                : ((float)values[i]).TryFormat(text, out length, provider: CultureInfo.InvariantCulture);
            if (hasDecimalCommas)
            {
                text[..length].Replace('.', ',');
            }

            WriteCell(double.IsFinite(values[i]) ? text[..length] : []);
        }
    }

    private void WriteEmptyCells(int count) => output.Write(new string(_delimiter, count));

    /// <summary>Writes any cell but the last of a line.</summary>
    private void WriteCell(ReadOnlySpan<char> cell)
    {
        output.Write(cell);
        output.Write(_delimiter);
    }
}
