namespace FedActors.Data.Tables.Scanning;

/// <summary>The cells of a column above a possible footer, against which that footer is tested.</summary>
internal sealed class ColumnAbove(string name, ColumnReading reading, IReadOnlyList<string> levels, Cells cells)
{
    private const int TextsMax = 500;

    // Exports round their cells, so a total can differ slightly from the sum of what the file shows.
    private const double Tolerance = 1e-5, LabelledTolerance = 1e-3;

    private readonly HashSet<string> _texts = new(StringComparer.OrdinalIgnoreCase);
    private long _seen, _numericTexts, _count;
    private double _sum, _magnitudes, _largest, _second;

    public string Name => name;

    /// <summary>The number of numbers other than 0.</summary>
    public long Addends { get; private set; }

    /// <summary>Whether most distinct cells are numbers or dates.</summary>
    public bool HoldsNumbers => 2 * _numericTexts > _texts.Count;

    /// <summary>Whether most cells repeat, so that a new text is unusual.</summary>
    public bool Repeats => 2 * _texts.Count <= _seen;

    public void Add(ReadOnlySpan<char> cell)
    {
        if (_texts.Count < TextsMax && !cells.IsMissingNumber(cell))
        {
            _seen++;
            bool isNew = _texts.GetAlternateLookup<ReadOnlySpan<char>>().Add(cell);
            _numericTexts += isNew && IsNumeric(cell.ToString()) ? 1 : 0;
        }

        if (NumberOf(cell) is { } number)
        {
            double size = Math.Abs(number);
            (_count, _sum, _magnitudes, Addends) = (_count + 1, _sum + number, _magnitudes + size, Addends + (size > 0 ? 1 : 0));
            (_largest, _second) = (Math.Max(_largest, size), Math.Max(_second, Math.Min(_largest, size)));
        }
    }

    public bool HasLevel(string text) => _texts.Contains(text) || levels.Contains(text, StringComparer.OrdinalIgnoreCase);

    public bool IsNumeric(string text) => (NumberOf(text) ?? LayoutFinder.Number(text)) is not null;

    public double? NumberOf(ReadOnlySpan<char> cell)
    {
        NumberSigns signs = NumberSigns.None;
        return NumberText.TryRead(UnitText.Without(cell, reading.Unit), reading.OpenDecimal, out double number, ref signs)
            ? number : null;
    }

    public static bool AreClose(double one, double other) => Math.Abs(one - other) <= Math.Abs(one) * Tolerance;

    public bool IsSum(double value, bool hasLabel) =>
        Math.Abs(value - _sum) <= Math.Abs(value) * (hasLabel ? LabelledTolerance : Tolerance);

    /// <summary>Whether a value is the mean, rounded to any number of decimals.</summary>
    public bool IsMean(double value) => _count > 1 && Enumerable.Range(0, 9)
        .Any(digits => AreClose(value, Math.Round(value, digits))
            && Math.Abs(value - (_sum / _count)) <= (0.5 + Tolerance) * Math.Pow(10, -digits));

    /// <summary>
    /// Whether a value is too large to equal the sum by chance. Numbers of both signs have a small sum, so more is required.
    /// </summary>
    public bool StandsOut(double value) => Math.Abs(value) > _largest * (AreClose(_magnitudes, Math.Abs(_sum)) ? 1 : 2);

    /// <summary>Whether a value continues a doubling series, in which every value is nearly the sum of those before.</summary>
    public bool Doubles(double value) => AreClose(Math.Abs(value), 2 * _largest) && AreClose(_largest, 2 * _second);

    /// <summary>Whether a value has the size of a sum, as a total has after some rows were edited.</summary>
    public bool HasSizeOfSum(double value) => Math.Abs(value) > Math.Max(2 * _largest, _magnitudes / 2);
}
