namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Collects the statistics of one column, cell by cell. It assumes that the column is numeric until it finds a non-numeric
/// cell, and then requests another pass to count the distinct strings.
/// </summary>
internal sealed class ColumnScan(string name, ColumnRole role, Cells cells, TableOptions options)
{
    /// <summary>The most distinct strings that are counted at a time. The rarest ones then make room.</summary>
    public const int CountedMax = 10 * FrequentLevels.CountMax;

    private readonly List<double> _sample = [], _sampledWords = [];
    private readonly HashSet<string> _markers = new(StringComparer.Ordinal);
    private Dictionary<string, SpellingCount>? _words =
        role.IsCategory || role.IsFactor || role.Kind is ColumnType.Category or ColumnType.Text or ColumnType.Date
            ? new(StringComparer.Ordinal) : null;
    private Dictionary<string, SpellingCount>.AlternateLookup<ReadOnlySpan<char>> _spelled;
    private NumberSigns _numberSigns, _plainSigns;
    private DateSigns _dateSigns;
    private CodeFinder _codes;
    private RunningMoments _numbers, _dates;
    private double _last, _plainMax = double.NaN;
    private char _openDecimal = '.';
    private bool _countsUp = true, _isAboveOne;

    public string Name => name;

    /// <summary>Whether the settings declare the column to be a category or the class label.</summary>
    public bool IsCategory => role.IsCategory;

    public ColumnRole Role => role;

    /// <summary>The cells, such as "none", that are missing values only if the column is a measurement.</summary>
    public IReadOnlyCollection<string> Markers => _markers;

    /// <summary>The evidence collected so far about whether the column's numbers are codes, such as postal codes.</summary>
    public ref readonly CodeFinder Codes => ref _codes;

    /// <summary>The format used to parse ambiguous values in the current pass over the file.</summary>
    public ColumnReading Reading { get; private set; } = new() { Unit = role.Stored == StoredType.Days ? "days" : null };

    public ref readonly RunningMoments Numbers => ref _numbers;

    public ref readonly RunningMoments Dates => ref _dates;

    public NumberSigns NumberSigns => _numberSigns;

    public DateSigns DateSigns => _dateSigns;

    /// <summary>The distinct cell strings with their counts; null as long as all cells are numbers.</summary>
    public IReadOnlyDictionary<string, SpellingCount>? Words => _words;

    /// <summary>
    /// For each kind of cell, the number of cells whose text was not recorded because the column has too many distinct strings.
    /// </summary>
    public long[] Uncounted { get; } = new long[5];

    public long Missing { get; private set; }

    /// <summary>
    /// The number of cells that hold a dash and were counted as missing. In accounting, a dash may also mean 0.
    /// </summary>
    public long Dashes { get; private set; }

    /// <summary>The first cell whose number format is ambiguous.</summary>
    public FoundCell OpenNumber { get; private set; }

    public FoundCell OpenDate { get; private set; }

    /// <summary>The first cell with a detection limit, such as &lt;0.5.</summary>
    public FoundCell Limit { get; private set; }

    /// <summary>The first cell that holds a number above 1 without a percent sign.</summary>
    public FoundCell AboveOne { get; private set; }

    /// <summary>The first cell that holds a number too large for float32.</summary>
    public FoundCell TooLarge { get; private set; }

    /// <summary>Whether the column's values are consecutive numbers, each one greater than the previous value by 1.</summary>
    public bool CountsUp => _countsUp && _numbers.Count > 1;

    /// <summary>The column's values in a uniform sample of rows, with NaN for cells that are not numbers.</summary>
    public IReadOnlyList<double> ExactSample => _sample;

    /// <summary>A copy of <see cref="ExactSample"/> in the precision of features.</summary>
    public List<float> Sample => _sample.ConvertAll(value => (float)value);

    /// <summary>For the same rows, a number that is equal for equal strings; empty as long as all cells are numbers.</summary>
    public IReadOnlyList<double> SampledWords => _sampledWords;

    /// <summary>Whether the column must be scanned again to count its distinct strings.</summary>
    public bool WantsWords { get; private set; }

    /// <summary>Whether the scan of this column is complete, so that later passes skip it.</summary>
    public bool IsDone { get; set; }

    /// <summary>
    /// The fast path for adding a plain number that gives no new evidence about the format. For any other number, returns false
    /// and adds nothing.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool TryAddPlain(double number, NumberSigns signs) => number <= _plainMax && (signs & ~_plainSigns) == 0 && _numbers.AddWithin(number);

    public void AddSample(double number, CellRows rows, int place)
    {
        _sample.Add(number);
        if (_codes.IsOpen)
        {
            _codes.Look(rows[place], rows.Line);
        }
    }

    /// <summary>Adds a cell and returns the value to cache for it.</summary>
    public float Add(ReadOnlySpan<char> cell, long line, bool isSampled)
    {
        if (WantsWords)
        {
            return CachedRows.Lost;
        }

        if (isSampled)
        {
            _sample.Add(double.NaN);
        }

        if (_words is not null)
        {
            return AddWord(cell, line, isSampled);
        }

        NumberSigns before = _numberSigns;
        if (NumberText.TryRead(cell, _openDecimal, out double number, ref _numberSigns))
        {
            if (cells.IsMissing(number, _openDecimal))
            {
                _numberSigns = before;
                return AddMissing();
            }

            // Most numbers add no new evidence about the column's format, so check whether the fast path applies.
            bool isPlain = _numberSigns == before && !isSampled && !_countsUp && (_isAboveOne || number <= 1);
            if (!isPlain || !_numbers.AddWithin(number))
            {
                AddNumber(number, cell, line, isSampled, before);
            }

            _plainMax = _countsUp ? double.NaN : _isAboveOne ? double.MaxValue : 1;
            _plainSigns = _numberSigns & ~(_openDecimal == '.' ? NumberSigns.CommaIsOpen : NumberSigns.PointIsOpen);
            return (float)number;
        }

        if (options.SpelledNumber(cell, name) is { } meant)
        {
            if (isSampled)
            {
                _sample.RemoveAt(_sample.Count - 1);
            }

            return Add(meant, line, isSampled);
        }

        // An "x" is a missing value in a numeric column, but a tick mark if the column has no numbers.
        if (cells.IsMissingNumber(cell) && !(_numbers.Count == 0 && Ticks.Is(cell)))
        {
            Dashes += cell is "-" ? 1 : 0;
            _ = !cells.IsMissing(cell) && _markers.GetAlternateLookup<ReadOnlySpan<char>>().Add(cell);
            return AddMissing();
        }

        (WantsWords, _plainMax) = (true, double.NaN);
        return CachedRows.Lost;
    }

    public void Thin(int[] kept)
    {
        if (IsDone)
        {
            return;
        }

        foreach (List<double> sample in (List<double>[])[_sample, _sampledWords])
        {
            double[] rest = [.. kept.Where(i => i < sample.Count).Select(i => sample[i])];
            sample.Clear();
            sample.AddRange(rest);
        }
    }

    /// <summary>Returns each set of spellings that count as one level, except those of yes and no.</summary>
    public IEnumerable<string[]> MergedSpellings() => _words!.Values.Where(word => word.Kind == WordKind.Word)
        .Select(word => CategoryKey.Plain(options.SpelledValue(word.First.Text, name))).Distinct().GroupBy(Wording.Key)
        .Where(same => same.Count() > 1 && Wording.YesOrNo(same.Key) is null).Select(same => same.ToArray());

    /// <summary>Resets the statistics, so that the column can be scanned again.</summary>
    public void Restart(ColumnReading reading)
    {
        _plainMax = double.NaN;
        _words = WantsWords || reading.AreCodes || reading.AreDates || reading.AreTicks || reading.IsLiteral || _words is not null
            ? new(StringComparer.Ordinal) : null;
        (Reading, _openDecimal, WantsWords, IsDone) = (reading, reading.OpenDecimal, false, false);
        (_numbers, _dates, _numberSigns, _dateSigns, Missing, Dashes, _countsUp, _isAboveOne) = (default, default, NumberSigns.None, DateSigns.None, 0, 0, true, false);
        (OpenNumber, OpenDate, Limit, AboveOne, TooLarge, _codes) = (default, default, default, default, default, default);
        _sample.Clear();
        _sampledWords.Clear();
        _markers.Clear();
        Array.Clear(Uncounted);
    }

    private float AddMissing()
    {
        Missing++;
        _countsUp = false;
        return float.NaN;
    }

    private void AddNumber(double number, ReadOnlySpan<char> cell, long line, bool isSampled, NumberSigns before)
    {
        if (_numbers.Add(number) && TooLarge.Line == 0 && !float.IsFinite((float)number))
        {
            TooLarge = new FoundCell(line, cell.ToString());
        }

        if (_countsUp)
        {
            _countsUp = _numbers.Count == 1 || number == _last + 1;
            _last = number;
        }

        if (isSampled)
        {
            _sample[^1] = number;
            _codes.Look(cell, line);
        }

        if (_numberSigns != before)
        {
            NumberSigns shown = _numberSigns & ~before;
            OpenNumber = (shown & (NumberSigns.PointIsOpen | NumberSigns.CommaIsOpen)) != 0 ? new FoundCell(line, cell.ToString()) : OpenNumber;
            Limit = (shown & NumberSigns.Limit) != 0 ? new FoundCell(line, cell.ToString()) : Limit;
        }

        if (number > 1 && !_isAboveOne && !cell.Contains('%'))
        {
            (_isAboveOne, AboveOne) = (true, new FoundCell(line, cell.ToString()));
        }
    }

    private float AddWord(ReadOnlySpan<char> cell, long line, bool isSampled)
    {
        cell = Reading.AreTicks ? Ticks.Word(cell) : cell;
        if (_words!.Count == 0)
        {
            _spelled = _words.GetAlternateLookup<ReadOnlySpan<char>>();
        }

        if (!_spelled.TryGetValue(cell, out SpellingCount? word))
        {
            if (_words.Count == CountedMax)
            {
                ForgetRareWords();
            }

            _spelled[cell] = word = Classify(cell, line);
        }

        word.Count++;
        if (isSampled)
        {
            _sampledWords.Add(word.First.Line);
        }

        switch (word.Kind)
        {
            case WordKind.Number:
                AddNumber(word.Value, cell, line, isSampled, _numberSigns);
                break;
            case WordKind.Date:
                _dates.Add(word.Value);
                if (isSampled)
                {
                    _sample[^1] = word.Value;
                }

                break;
            case WordKind.Missing:
                Missing++;
                break;
        }

        return word.Code;
    }

    /// <summary>
    /// Keeps the most frequent strings of each kind. Counts are then lower bounds, so no level seems more frequent than it is.
    /// </summary>
    private void ForgetRareWords()
    {
        SpellingCount[] rare = [.. _words!.Values.GroupBy(word => word.Kind).SelectMany(
            same => same.OrderByDescending(word => word.Count).ThenBy(word => word.First.Line).Skip(CountedMax / 8))];
        foreach (SpellingCount word in rare)
        {
            Uncounted[(int)word.Kind] += word.Count;
            _words.Remove(word.First.Text);
        }
    }

    private SpellingCount Classify(ReadOnlySpan<char> cell, long line)
    {
        NumberSigns before = _numberSigns;
        DateSigns datesBefore = _dateSigns;
        var found = new FoundCell(line, cell.ToString());
        double value;
        if (cells.IsMissing(cell))
        {
            // A database has NULL for missing values, so its text "NA" can be a level, as a declared "NA" is.
            bool mayBeLevel = role.Stored is StoredType.Text or StoredType.Levels || role.Levels.Contains(found.Text);
            return Found(found, mayBeLevel && !cells.IsStated(cell) ? WordKind.Dash : WordKind.Missing, 0);
        }

        if (Reading.IsLiteral && (NumberText.IsQualified(cell)
            || (cells.IsMissingNumber(cell) && Cells.IsWord(found.Text) && options.SpelledNumber(cell, name) is null)))
        {
            return Found(found, WordKind.Word, 0);
        }

        if (!Reading.AreDates && NumberText.TryRead(UnitText.Without(cell, Reading.Unit), Reading.OpenDecimal, out value, ref _numberSigns))
        {
            if (cells.IsMissing(value, Reading.OpenDecimal))
            {
                _numberSigns = before;
                return Found(found, WordKind.Missing, 0);
            }

            OpenNumber = ((_numberSigns & ~before) & (NumberSigns.PointIsOpen | NumberSigns.CommaIsOpen)) != 0 ? found : OpenNumber;
            Limit = ((_numberSigns & ~before) & NumberSigns.Limit) != 0 ? found : Limit;
            return Found(found, WordKind.Number, value);
        }

        if (options.SpelledNumber(cell, name) is { } meant && NumberText.TryRead(meant, Reading.OpenDecimal, out value, ref _numberSigns))
        {
            return Found(found, WordKind.Number, value);
        }

        if (DateText.TryRead(cell, Reading.OpenDates, out value, ref _dateSigns))
        {
            OpenDate = ((_dateSigns & ~datesBefore) & DateSigns.Open) != 0 ? found : OpenDate;
            return Found(found, WordKind.Date, value);
        }

        bool isMarker = Reading.AreDates ? cells.IsMissingDate(cell) : cells.IsMissingNumber(cell);
        _ = isMarker && _markers.Add(found.Text);
        return Found(found, isMarker ? WordKind.Dash : WordKind.Word, 0);
    }

    private SpellingCount Found(FoundCell first, WordKind kind, double value) => new(first, kind, value) { Code = _words!.Count };
}
