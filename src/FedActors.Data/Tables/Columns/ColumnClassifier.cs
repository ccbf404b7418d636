namespace FedActors.Data.Tables.Columns;

/// <summary>Decides from all cells of a column what they are, and how they are to be read.</summary>
/// <param name="delimiter">The character between fields: with semicolons, a comma is likely to stand before decimals.</param>
/// <param name="numbers">What the numbers of all columns show.</param>
/// <param name="dates">What the dates of all columns show.</param>
internal sealed class ColumnClassifier(TableOptions options, char delimiter, NumberSigns numbers, DateSigns dates)
{
    private const NumberSigns BothMarks = NumberSigns.PointIsDecimal | NumberSigns.CommaIsDecimal, BothOpen = NumberSigns.PointIsOpen | NumberSigns.CommaIsOpen;

    /// <summary>How the column is read; other than now where another pass has to read it so.</summary>
    public ColumnReading Read(ColumnScan column) => column.Reading with
    {
        OpenDecimal = DecimalOf(column) ?? column.Reading.OpenDecimal,
        OpenDates = OrderOf(column) ?? column.Reading.OpenDates,
        Unit = column.Reading.Unit ?? (column.Words is { } words && !column.IsCategory ? UnitText.Of(words.Values, column.Reading.OpenDecimal) : null),
        AreCodes = column.Reading.AreCodes || (((column.Codes.AreCodes && !IsAnalysed(column)) || ArePairs(column)) && MayMeasureNothing(column)),
        AreDates = column.Reading.AreDates || (column.Codes.AreDates && MayMeasureNothing(column)),
        AreTicks = column.Reading.AreTicks || (column.Words is { } ticks && options.MissingWords?.Contains("") != true && Ticks.AreAll([.. ticks.Values], IsLabel(column) && Wording.YesOrNo(options.SpelledValue("", column.Name)) != false)),
        IsNumeric = column.Words is null || (column.Words.Values.All(word => word.Kind != WordKind.Word) && column.Numbers.Count + column.Dates.Count > 0),
    };

    /// <summary>What leaves two readings, with the setting that decides; null for nothing.</summary>
    /// <param name="kind">What it was found to hold.</param>
    public string? Doubt(ColumnScan column, ColumnKind kind)
    {
        if (kind == ColumnKind.Date)
        {
            return OrderOf(column) is null
                ? $"{column.OpenDate} may begin with the day or with the month. Set data.csv.dates = day-first or month-first." : null;
        }

        if (kind != ColumnKind.Number)
        {
            return null;
        }

        NumberSigns contrary = options.Decimal == '.' ? NumberSigns.CommaIsDecimal : options.Decimal == ',' ? NumberSigns.PointIsDecimal : NumberSigns.None;
        return (column.NumberSigns & contrary) != 0 ? $"a number has {(options.Decimal == '.' ? "a comma" : "a point")} before its decimals; data.csv.decimal = \"{options.Decimal}\" says otherwise."
            : DecimalOf(column) is null ? $"{column.OpenNumber} may be a thousand or have decimals. Set data.csv.decimal = \".\" or \",\"."
            : (column.NumberSigns & NumberSigns.Percent) != 0 && column.AboveOne.Line > 0
                ? $"{column.AboveOne} has no percent sign, and others of the column have. Write all of them alike."
            : column.TooLarge.Line > 0 ? $"{column.TooLarge} is outside float32, whose numbers end at 3.4e38. Drop or correct the row."
            : null;
    }

    /// <summary>Whether nobody has said what the column is.</summary>
    private bool MayMeasureNothing(ColumnScan column) => !column.IsCategory && !options.Numeric.Any(name => Wording.Key(name) == Wording.Key(column.Name)) && !(options.IsRegression && IsLabel(column));

    private bool IsAnalysed(ColumnScan column) => options.Analysed.Any(name => Wording.Key(name) == Wording.Key(column.Name));

    private bool IsLabel(ColumnScan column) => options.Label is { } label && Wording.Key(label) == Wording.Key(column.Name);

    /// <summary>Where each value is (3,4) or the like, these are mostly places or ranges, and no negative numbers.</summary>
    private bool ArePairs(ColumnScan column) => options.Decimal is null && column.Numbers is { Count: > 0, Greatest: <= 0 }
        && (column.NumberSigns & ~NumberSigns.CommaIsOpen) == (NumberSigns.Brackets | NumberSigns.CommaIsDecimal);

    /// <summary>The mark before decimals in 1.234 or 1,234; null where nothing tells.</summary>
    private char? DecimalOf(ColumnScan column)
    {
        NumberSigns open = column.NumberSigns & BothOpen, own = column.NumberSigns & BothMarks, all = numbers & BothMarks;
        if (options.Decimal is { } stated)
        {
            return stated;
        }

        if (open == 0)
        {
            return column.Reading.OpenDecimal;
        }

        NumberSigns telling = own != 0 ? own : all;
        return telling == NumberSigns.PointIsDecimal ? '.'
            : telling == NumberSigns.CommaIsDecimal ? ','
            : open == NumberSigns.PointIsOpen && own == 0 && delimiter != ';' ? '.'
            : null;
    }

    private DateOrder? OrderOf(ColumnScan column)
    {
        if (options.Dates is { } stated)
        {
            return stated;
        }

        if ((column.DateSigns & DateSigns.Open) == 0)
        {
            return column.Reading.OpenDates;
        }

        DateSigns own = column.DateSigns & ~DateSigns.Open, telling = own != 0 ? own : dates & ~DateSigns.Open;
        return telling == DateSigns.DayFirst ? DateOrder.DayFirst : telling == DateSigns.MonthFirst ? DateOrder.MonthFirst : null;
    }
}
