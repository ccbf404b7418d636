namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Finds numbers that occur repeatedly and lie far from all other values, such as a 0 among blood pressures. They get a note;
/// <see cref="MissingCodes"/> asks about the customary codes.
/// </summary>
internal static class OddNumbers
{
    private const int TimesMin = 3, OthersMin = 5, OddMax = 3;

    /// <summary>
    /// Returns a warning that lists the suspected missing-value codes and names the setting that marks them as missing. Returns
    /// null if none are found.
    /// </summary>
    public static ReaderDecision? Find(IEnumerable<ColumnScan> columns)
    {
        ColumnScan[] numeric = [.. columns.Where(column => !column.IsCategory && !column.Reading.AreCodes)];
        (string Name, float Number, string Text)[] found =
        [
            .. from column in numeric
               from number in Of(column.Sample)
               where column.Dates.Count > 0 || MayBeMarker(number)
               select (column.Name, number, TextOf(number, column)),
        ];
        bool HasAsOrdinaryValue(ColumnScan column) =>
            found.Any(odd => column.Sample.Contains(odd.Number) && !found.Contains(odd with { Name = column.Name }));
        string[] others = [.. numeric.Where(HasAsOrdinaryValue).Select(column => column.Name)];
        string caution = others is [] ? "" : $". That applies to every column, also to {Quote.List(others)}. For one column, "
            + "use ifelse() in the site's data.derive";
        string[] numbers = [.. found.OrderBy(odd => odd.Number).Select(odd => odd.Text).Distinct()];
        string[] places = [.. found.Select(odd => $"{odd.Name} ({odd.Text})")];
        return found.Length == 0 ? null : new("suspicious values occur repeatedly and lie far from the rest of their column",
            $"{string.Join(", ", places.Take(5))}{(places.Length > 5 ? ", ..." : "")}",
            $"If they represent missing values, set data.csv.missing = [{Quote.List(numbers)}]{caution}")
        {
            AffectsPrediction = true,
        };
    }

    /// <summary>A round number far from the rest, such as a deductible of 100000, is an ordinary value.</summary>
    private static bool MayBeMarker(float number)
    {
        string digits = $"{number:0}";
        bool isRun = digits.All(digit => digit == digits[0]) || digits[..^1].All(digit => digit == '9');
        return number <= 0 || (digits.Length > 1 && isRun);
    }

    private static bool AreNines(double size) =>
        size is >= 99 and < 1e9 && size + 1 == Math.Pow(10, Math.Round(Math.Log10(size + 1)));

    /// <summary>Formats a number for a message. A date is formatted as it appears in the file, such as 9999-12-31.</summary>
    public static string TextOf(double number, ColumnScan column) =>
        column.Words?.Values.FirstOrDefault(word => word.Kind == WordKind.Date && (float)word.Value == (float)number)?.First.Text
        ?? number.ToString(NumberFormatInfo.InvariantInfo);

    private static IReadOnlyList<float> Of(List<float> sample)
    {
        // This linear pass rules out nearly all columns, so most columns never need sorting.
        (float Number, int Times) least = (float.PositiveInfinity, 0), greatest = (float.NegativeInfinity, 0);
        (float afterLeast, float beforeGreatest) = (float.PositiveInfinity, float.NegativeInfinity);
        foreach (float number in sample)
        {
            (least, afterLeast) = number == least.Number ? ((number, least.Times + 1), afterLeast)
                : number < least.Number ? ((number, 1), least.Number)
                : (least, number < afterLeast ? number : afterLeast);
            (greatest, beforeGreatest) = number == greatest.Number ? ((number, greatest.Times + 1), beforeGreatest)
                : number > greatest.Number ? ((number, 1), greatest.Number)
                : (greatest, number > beforeGreatest ? number : beforeGreatest);
        }

        if (!IsOdd(least, afterLeast, greatest.Number) && !IsOdd(greatest, beforeGreatest, least.Number))
        {
            return [];
        }

        List<(float Number, int Times)> rest = [.. sample.Where(float.IsFinite).CountBy(number => number).Select(same => (same.Key, same.Value)).OrderBy(same => same.Key)];
        var odd = new List<float>();
        while (odd.Count < OddMax && rest.Count > OthersMin)
        {
            int place = IsOdd(rest[0], rest[1].Number, rest[^1].Number) ? 0 : IsOdd(rest[^1], rest[^2].Number, rest[0].Number) ? rest.Count - 1 : -1;
            if (place < 0)
            {
                break;
            }

            odd.Add(rest[place].Number);
            rest.RemoveAt(place);
        }

        return odd;
    }

    /// <summary>
    /// Whether an extreme value is suspicious: either its distance to the next value exceeds the range of all other values, or
    /// it looks like a typical missing-value code and the distance is still large.
    /// </summary>
    private static bool IsOdd((float Number, int Times) outermost, float neighbour, float other)
    {
        double gap = Math.Abs((double)outermost.Number - neighbour), range = Math.Abs((double)neighbour - other), size = Math.Abs((double)outermost.Number);
        bool isNegativeAlone = outermost.Number <= -9 && neighbour >= 0, areNines = AreNines(size);
        return outermost.Times >= TimesMin && float.IsInteger(outermost.Number) && (gap > range || ((isNegativeAlone || areNines) && gap * 10 > range));
    }
}
