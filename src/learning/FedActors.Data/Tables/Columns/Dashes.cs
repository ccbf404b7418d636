namespace FedActors.Data.Tables.Columns;

/// <summary>
/// Decides whether a dash in a text column is a missing value. In a column that also contains "+", a dash is a negative result.
/// If the only other value is "yes", a dash may mean "no".
/// </summary>
internal static class Dashes
{
    /// <summary>Returns the markers that are missing values in a category: those beside numeric codes or yes and no.</summary>
    public static IEnumerable<SpellingCount> MissingIn(ColumnScan column, TableOptions options)
    {
        SpellingCount[] words = [.. column.Words!.Values.Where(word => word.Kind != WordKind.Missing)];
        bool areMissing = column.Reading.IsLiteral ? !words.Any(word => word.First.Text.Contains('+'))
            : column.Numbers.Count > 0 ? words.All(word => word.Kind is WordKind.Number or WordKind.Dash)
            : !column.IsCategory && words.All(word => Cells.IsStrokes(word.First.Text));
        return areMissing ? words.Where(word => word.Kind == WordKind.Dash) : BesideYesNo(column, options);
    }

    /// <summary>
    /// Returns the dashes and dots in a yes/no column. The result is empty unless all other values mean "yes" or "no", and at
    /// least one means "no".
    /// </summary>
    public static IReadOnlyList<SpellingCount> BesideYesNo(ColumnScan column, TableOptions options)
    {
        if (column.Words is not { } words || !words.Values.Any(word => word.Kind == WordKind.Dash))
        {
            return [];
        }

        string Meant(SpellingCount word) => CategoryKey.Plain(options.SpelledValue(word.First.Text, column.Name));
        IReadOnlyList<string> declared = column.Role.Levels;
        ILookup<bool, SpellingCount> byDash = words.Values.Where(word => word.Kind != WordKind.Missing)
            .ToLookup(word => word.Kind == WordKind.Dash && Cells.IsStrokes(Meant(word)) && !declared.Contains(Meant(word)));
        bool?[] answers = [.. byDash[false].Select(word => Wording.YesOrNo(Meant(word)))];
        return answers.Contains(false) && !answers.Contains(null) ? [.. byDash[true]] : [];
    }

    /// <summary>
    /// Returns a warning about class names that often denote a missing value, such as a dash. Returns null if there are no such
    /// names, or if the user has declared them as classes.
    /// </summary>
    public static string? AmongClasses(ColumnScan label, TableOptions options)
    {
        if (label.Words is not { } words || label.Role.Levels.Count > 0 || words.Keys.Any(word => word.StartsWith('+'))
            || words.Values.All(word => word.Kind != WordKind.Word))
        {
            return null;
        }

        string[] odd = [.. words.Values.Where(word => word.Kind == WordKind.Dash).Except(BesideYesNo(label, options)).Select(word => word.First.Text)
            .Where(text => options.SpelledValue(text, label.Name) == text && Wording.YesOrNo(text) is null && !Cells.MeansNone(text))];
        return odd.Length == 0 ? null : $"the label column \"{label.Name}\" has the class {Quote.List(odd)}. If that class "
            + $"represents a missing value, set data.csv.missing = [{Quote.List(odd)}]";
    }
}
