namespace FedActors.Data.Partitions;

/// <summary>Renders a partition as text for a terminal, or as a self-contained SVG chart.</summary>
internal sealed class PartitionChart
{
    /// <summary>
    /// The maximum number of sites listed in the text chart. If there are more, an evenly spaced subset is shown.
    /// </summary>
    public const int TextCentresMax = 40;

    private const int TextBarsMax = 40, TextSizeBar = 20;
    private const string Blocks = "▁▂▃▄▅▆▇█";
    private readonly PartitionSummary _summary;
    private readonly IReadOnlyList<string> _classNames;

    public PartitionChart(PartitionSummary summary, IReadOnlyList<string>? classNames = null)
    {
        if (classNames is not null && classNames.Count != summary.Classes)
        {
            throw new ArgumentException($"There are {summary.Classes} classes and {classNames.Count} names.", nameof(classNames));
        }

        _summary = summary;
        _classNames = classNames ?? [.. Enumerable.Range(0, summary.Classes).Select(c => $"{c}")];
    }

    /// <summary>
    /// Returns a self-contained SVG 1.1 document with one stacked bar per site, coloured by label, and a legend.
    /// </summary>
    /// <param name="nameOf">Returns a site's name, or null if it has only a number.</param>
    public string ToSvg(Func<int, string?>? nameOf = null) => new PartitionSvg(_summary, _classNames, nameOf).Draw();

    /// <summary>
    /// Returns one line per site with its size and label histogram, followed by the totals. Lines end with a line feed.
    /// </summary>
    public string ToText()
    {
        var text = new StringBuilder();
        int[] shown = Thin(_summary.Sizes.Count, TextCentresMax);
        text.Append(_summary.Classes == 0 ? "  site  examples\n" : $"  site  examples  labels {_classNames[0]} to "
            + $"{_classNames[^1]}\n");
        foreach (int centre in shown)
        {
            string bars = _summary.Classes == 0 ? SizeBar(_summary.Sizes[centre]) : LabelBars(_summary.LabelCounts[centre]);
            text.Append(CultureInfo.InvariantCulture, $"{centre,6}  {_summary.Sizes[centre],8}  {bars}\n");
        }

        if (shown.Length < _summary.Sizes.Count)
        {
            text.Append(CultureInfo.InvariantCulture, $"({shown.Length} of {_summary.Sizes.Count} sites shown)\n");
        }

        text.Append(CultureInfo.InvariantCulture, $"{_summary.Sizes.Count} sites, {_summary.Total} examples; ");
        text.Append(CultureInfo.InvariantCulture,
            $"smallest {_summary.SizeMin}, median {_summary.SizeMedian:0.#}, largest {_summary.SizeMax}\n");
        if (_summary.MeanTotalVariation is { } skew)
        {
            text.Append(CultureInfo.InvariantCulture,
                $"label skew {skew:0.000} (mean total-variation distance from the pooled labels; 0 is IID)\n");
        }

        return text.ToString();
    }

    /// <summary>
    /// Returns at most <paramref name="max"/> evenly spaced indices below <paramref name="count"/>, including the first and
    /// last.
    /// </summary>
    internal static int[] Thin(int count, int max) =>
        [.. Enumerable.Range(0, Math.Min(count, max)).Select(i => count <= max ? i : (int)((long)i * (count - 1) / (max - 1)))];

    private string SizeBar(int size) => new('█', (int)Math.Ceiling((double)size / Math.Max(1, _summary.SizeMax) * TextSizeBar));

    private static string LabelBars(IReadOnlyList<int> counts)
    {
        // If there are more classes than the histogram has bars, neighbouring classes share a bar.
        int perBar = (counts.Count + TextBarsMax - 1) / TextBarsMax;
        int[] bars = [.. counts.Chunk(perBar).Select(chunk => chunk.Sum())];
        int highest = bars.Max();
        return string.Concat(bars.Select(b => b == 0 ? ' ' : Blocks[(int)(((long)b * Blocks.Length - 1) / highest)])).TrimEnd();
    }
}
