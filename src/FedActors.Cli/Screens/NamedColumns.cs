namespace FedActors.Cli.Screens;

/// <summary>The columns of a <see cref="FittedTable"/> for every script-defined metric that occurs in its rows.</summary>
internal sealed class NamedColumns(IEnumerable<IReadOnlyDictionary<string, double>?> rows)
{
    private readonly string[] _labels =
        [.. rows.SelectMany(row => row?.Keys ?? []).Distinct().OrderBy(label => label.StartsWith("train_", StringComparison.Ordinal) ? 2
            : label is "test_loss" or "test_accuracy" ? 1 : 0)];

    /// <summary>
    /// The headings with their ranks. On a narrow terminal, columns are omitted from the right, but the first column is always
    /// kept.
    /// </summary>
    public IEnumerable<(string Head, int Rank)> Heads => _labels.Select((label, place) => (label, place == 0 ? 0 : Math.Max(2, place)));

    public IEnumerable<string> Cells(IReadOnlyDictionary<string, double>? row) =>
        _labels.Select(label => row is not null && row.TryGetValue(label, out double value) ? Figures.Metric(value) : "-");
}
