namespace FedActors.Data.Tables.Columns;

/// <summary>Determines the kind and format of a column from all of its cells.</summary>
/// <param name="delimiter">The field delimiter. With semicolons, the decimal separator is probably a comma.</param>
/// <param name="numbers">The evidence about number formats from all columns.</param>
/// <param name="dates">The evidence about date formats from all columns.</param>
internal sealed class ColumnClassifier(TableOptions options, char delimiter, NumberSigns numbers, DateSigns dates)
{
    private const NumberSigns BothMarks = NumberSigns.PointIsDecimal | NumberSigns.CommaIsDecimal, BothOpen = NumberSigns.PointIsOpen | NumberSigns.CommaIsOpen;

    /// <summary>Whether only some rows were scanned. Few values in them do not make a measurement a scale.</summary>
    public bool IsOfSubset { get; init; }

    /// <summary>
    /// Returns the column's detected format. If it differs from the format used in the last scan, the column must be scanned
    /// again.
    /// </summary>
    public ColumnReading Read(ColumnScan column) => column.Reading with
    {
        OpenDecimal = DecimalOf(column) ?? column.Reading.OpenDecimal,
        OpenDates = OrderOf(column) ?? column.Reading.OpenDates,
        Unit = column.Reading.Unit ?? FindUnit(column),
        AreCodes = column.Reading.AreCodes
            || (((column.Codes.AreCodes && !column.Role.IsAnalysed) || ArePairs(column)) && MayMeasureNothing(column)),
        AreDates = column.Reading.AreDates || (column.Codes.AreDates && MayMeasureNothing(column))
            || (column.Role.Kind == ColumnType.Date && column.Numbers.Count > 0),

        // factor() does not turn the missing values of a column of ones into "no".
        AreTicks = column.Reading.AreTicks || (column.Words is { } ticks && options.MissingWords?.Contains("") != true
            && !(column.Role.IsFactor && !column.IsCategory && column.Numbers.Count > 0)
            && column.Role.Kind is not (ColumnType.Number or ColumnType.Date)
            && Ticks.AreAll([.. ticks.Values],
                column.Role.IsLabel && Wording.YesOrNo(options.SpelledValue("", column.Name)) != false)),
        IsLiteral = column.Reading.IsLiteral
            || (!column.WantsWords && (!IsOfSubset || column.IsCategory) && MixedColumn.MayLoseLevels(column)),
    };

    /// <summary>
    /// Describes an ambiguity or inconsistency in the column and how to resolve it, or returns null if there is none.
    /// </summary>
    /// <param name="kind">The detected kind of the column.</param>
    public string? Doubt(ColumnScan column, ColumnKind kind)
    {
        if (kind == ColumnKind.Date)
        {
            return DoubtOrder(column);
        }

        if (kind != ColumnKind.Number)
        {
            return null;
        }

        NumberSigns contrary = options.Decimal == '.' ? NumberSigns.CommaIsDecimal : options.Decimal == ',' ? NumberSigns.PointIsDecimal : NumberSigns.None;
        return (column.NumberSigns & contrary) != 0 ? $"a number has {(options.Decimal == '.' ? "a comma" : "a point")} as its "
            + $"decimal separator, but data.csv.decimal = \"{options.Decimal}\"."
            : DecimalOf(column) is null ? $"{column.OpenNumber} may have a thousands separator or a decimal separator. Set "
                + "data.csv.decimal = \".\" or \",\"."
            : (column.NumberSigns & NumberSigns.Percent) != 0 && column.AboveOne.Line > 0
                ? $"{column.AboveOne} has no percent sign, but other values in the column do. Write all of them the same way."
            : column.TooLarge.Line > 0 ? $"{column.TooLarge} is outside the float32 range (at most 3.4e38). Drop or correct the "
                + "row."
            : null;
    }

    /// <summary>Returns the format that the cells leave open, if any.</summary>
    public DoubtCause FindOpenFormat(ColumnScan column, ColumnKind kind) => kind switch
    {
        ColumnKind.Date when OrderOf(column) is null => DoubtCause.DateOrder,
        ColumnKind.Number when DecimalOf(column) is null => DoubtCause.DecimalMark,
        _ => DoubtCause.None,
    };

    private string? DoubtOrder(ColumnScan column)
    {
        DateSigns opposite = options.Dates == DateOrder.DayFirst ? DateSigns.MonthFirst : DateSigns.DayFirst;
        if (options.Dates is not null && column.DateSigns == (opposite | DateSigns.Open))
        {
            (string stated, string found) = options.Dates == DateOrder.DayFirst ? ("day", "month") : ("month", "day");
            return $"{column.OpenDate} would begin with the {stated}, as data.csv.dates says, but the column's other dates can "
                + $"only begin with the {found}. Change that setting at this site, or save the dates as in 2024-03-25.";
        }

        return OrderOf(column) is null
            ? $"{column.OpenDate} may begin with the day or with the month. Set data.csv.dates = day-first or month-first."
            : null;
    }

    private static string? FindUnit(ColumnScan column)
    {
        if (column.Words is not { } words || column.IsCategory)
        {
            return null;
        }

        return column.Role.Unit ?? UnitText.Of(words.Values, column.Reading.OpenDecimal)
            ?? (column.Role.Kind == ColumnType.Number ? MixedColumn.FindOnlyUnit(column) : null);
    }

    /// <summary>Whether numbers may be codes or dates, because nothing says that they are categories or measurements.</summary>
    private static bool MayMeasureNothing(ColumnScan column) => column.Role is
    {
        IsCategory: false, IsNumber: false, Kind: not (ColumnType.Number or ColumnType.Date),
        Stored: StoredType.Other or StoredType.Text,
    };

    /// <summary>
    /// If every value looks like (3,4), the values are probably coordinates or ranges, not negative numbers in accounting
    /// format.
    /// </summary>
    private bool ArePairs(ColumnScan column) => options.Decimal is null && column.Numbers is { Count: > 0, Greatest: <= 0 }
        && (column.NumberSigns & ~NumberSigns.CommaIsOpen) == (NumberSigns.Brackets | NumberSigns.CommaIsDecimal);

    /// <summary>
    /// Returns the decimal separator for ambiguous values such as 1.234 or 1,234, or null if it cannot be determined.
    /// </summary>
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

        return (own != 0 ? own : all) switch
        {
            NumberSigns.PointIsDecimal => '.',
            NumberSigns.CommaIsDecimal => ',',
            _ when own != 0 => null,
            _ when open == NumberSigns.PointIsOpen && delimiter != ';' => '.',
            _ when open == NumberSigns.CommaIsOpen && column.NumberSigns.HasFlag(NumberSigns.LeadingCurrency) => '.',
            _ => null,
        };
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
