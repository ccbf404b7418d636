using System.Text.RegularExpressions;

namespace FedActors.Data.Sources;

/// <summary>
/// Finds times such as 18/04/01 that may begin with their year. A table reads them with the day first, which nearly always gives a
/// valid date too, so only their spacing tells.
/// </summary>
internal static partial class ShortYears
{
    private const double RegularShare = 0.9;

    /// <exception cref="DataRequestException">The times are regular only if the year comes first.</exception>
    public static void RequireYearLast(Table table, ColumnProfile column)
    {
        if (column.Kind != ColumnKind.Date || table.Options.Dates is not null)
        {
            return;
        }

        string[] cells = FreeText.ReadCells(table, column.Name), texts = [.. cells.Where(cell => cell is not "").Distinct()];
        if (texts is [] || !texts.All(ShortDate().IsMatch))
        {
            return;
        }

        string[] days = [.. texts.Select(text => ShortDate().Match(text).Value.Replace('.', '/')).Distinct()];
        double yearFirst = MeasureRegularity(days, "%y/%m/%d");
        if (yearFirst < RegularShare || yearFirst <= MeasureRegularity(days, "%d/%m/%y"))
        {
            return;
        }

        string[] answers = [.. FormatSuggestions.List(texts).Select(TimeAdvice.WriteFormat)];
        var example = new FoundCell(table.Lines[Array.IndexOf(cells, texts[0])], texts[0]);
        const string Advice = "State how the times are written in data.time-format.";
        throw new DataRequestException(table.Profile.Source,
            $"{example} in \"{column.Name}\" may begin with the year or with the day. {TimeAdvice.Offer(answers) ?? Advice}",
            $"the dates in \"{column.Name}\" may begin with the year or with the day. {Advice}") { Answers = answers };
    }

    [GeneratedRegex("^[0-9]{2}[/.][0-9]{1,2}[/.][0-9]{2}(?![0-9])")]
    private static partial Regex ShortDate();

    /// <summary>Returns the share of the most frequent step, or 0 if a date is invalid. All months count as equally long.</summary>
    private static double MeasureRegularity(string[] days, string codes)
    {
        DateTime[] read = [.. days.Select(TimeFormat.Parse(codes).Read).OfType<DateTime>().Order()];
        if (read.Length < Math.Max(3, days.Length))
        {
            return 0;
        }

        int[] steps = [.. read.Zip(read.Skip(1), (before, after) => (after - before).Days)];
        double usual = steps.CountBy(step => step >= 28 ? 30 * Math.Round(step / 30.4) : step).Max(same => same.Value);
        return usual / steps.Length;
    }
}
