namespace FedActors.Computations.Agreement;

/// <summary>Compares a newcomer's classes and categories with those of a study that has begun.</summary>
internal static class StudyWords
{
    /// <summary>Returns the levels of each of the study's columns. A column of numbers, dates or text has none.</summary>
    public static Dictionary<string, string[]> ListLevels(Study study) =>
        study.Columns.ToDictionary(column => column.Name, column => column.Levels?.ToArray() ?? []);

    /// <summary>Removes the words that the study lacks from the description of a site that may not add any.</summary>
    public static SiteTable Withhold(SiteTable table, IReadOnlyDictionary<string, string[]> levels)
    {
        SiteColumn Limit(SiteColumn column) => Withhold(
            column, levels.FirstOrDefault(each => DataRequest.Names([column.Name], each.Key)).Value ?? [],
            isLabel: DataRequest.Names([column.Name], table.Label));
        return table.WithholdsNewWords ? table with { Columns = [.. table.Columns.Select(Limit)] } : table;
    }

    public static string[] ListNew(SiteColumn own, IReadOnlyList<string> levels)
    {
        var known = new CategoryIndex(levels);
        return [.. (own.Words ?? []).Where(word => known.Of(word) < 0)];
    }

    /// <summary>Whether the site's new words look like other names for levels that it does not use.</summary>
    public static bool SeemMisspelt(SiteColumn own, IReadOnlyList<string> levels, bool isLabel)
    {
        string[] words = ListNew(own, levels);
        if (words is [])
        {
            return own.SeemsMisspelt;
        }

        string[] unused = [.. levels.ExceptBy(own.Words!.Select(CategoryKey.Of), CategoryKey.Of)];
        bool replacesClasses = isLabel && words.Length == own.Words!.Count && words.Length == unused.Length;
        return replacesClasses || words.Any(word => unused.Any(known => Wording.IsMisspelt(word, known)));
    }

    private static SiteColumn Withhold(SiteColumn own, string[] levels, bool isLabel)
    {
        // In a column of numbers, a word such as "not measured" is no category.
        string[] words = [.. ListNew(own, levels).Where(word => levels is not [] || !Cells.Usual.IsMissingNumber(word))];
        return words is [] ? own : own with
        {
            Words = [.. own.Words!.Except(words)], HasNewWords = true, SeemsMisspelt = SeemMisspelt(own, levels, isLabel),
        };
    }
}
