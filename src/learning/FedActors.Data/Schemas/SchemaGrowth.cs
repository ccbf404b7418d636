namespace FedActors.Data.Schemas;

/// <summary>
/// Appends classes and categories to a schema. Earlier words keep their indices, and numbers keep their scales.
/// </summary>
internal static class SchemaGrowth
{
    public static Schema Append(this Schema schema, IReadOnlyList<AddedWord>? words)
    {
        IEnumerable<string> ListWords(string? column) => words.Where(word => word.Column == column).Select(word => word.Word);

        // An empty list belongs to a number, or is left to the sites.
        IReadOnlyList<string> Extend(string? column, IReadOnlyList<string> known) =>
            known is [] ? [] : [.. known, .. ListWords(column)];
        return words is null ? schema : schema.ChangeWords(Extend);
    }

    /// <summary>Returns the schema as it was before these words, which are its latest, were appended.</summary>
    public static Schema Remove(this Schema schema, IReadOnlyList<AddedWord> words) =>
        schema.ChangeWords((column, known) => [.. known.SkipLast(words.Count(word => word.Column == column))]);

    /// <param name="change">Receives a column's name and categories, or null and the classes.</param>
    public static Schema ChangeWords(this Schema schema, Func<string?, IReadOnlyList<string>, IReadOnlyList<string>> change) =>
        schema with
        {
            Label = schema.Label with { Classes = change(null, schema.Label.Classes) },
            Columns = [.. schema.Columns.Select(column => column with { Categories = change(column.Name, column.Categories) })],
        };

    /// <summary>Returns, for each feature of the grown schema, the feature that encoded its value in the earlier one.</summary>
    public static int[] MapFeatures(Schema earlier, Schema grown)
    {
        if (grown.Picture is not null)
        {
            return [.. Enumerable.Range(0, grown.FeatureCount)];
        }

        var standIns = ScarceInput.List(earlier).ToDictionary(input => input.Feature, input => input.Usual);
        List<int> sources = [];
        int first = 0;
        foreach ((SchemaColumn before, SchemaColumn after) in earlier.Columns.Zip(grown.Columns))
        {
            int substitute =
                first + Math.Max(0, before.Categories.ToList().IndexOf(before.OtherCategory ?? before.FillCategory ?? ""));
            sources.AddRange(Enumerable.Range(first, before.Width));
            sources.AddRange(Enumerable.Repeat(standIns.GetValueOrDefault(substitute) ?? substitute, after.Width - before.Width));
            first += before.Width;
        }

        return [.. sources];
    }
}
