namespace FedActors.Data.Schemas;

/// <summary>
/// A feature that a schema lists as scarce. In a built-in model, its weights begin at zero, and those of a level are the
/// difference from the usual level. It therefore changes no prediction until a site with enough of its people has trained it.
/// </summary>
/// <param name="Usual">The feature of the level that stands in for it; null for a number.</param>
internal readonly record struct ScarceInput(int Feature, int? Usual)
{
    public static ScarceInput[] List(Schema? schema)
    {
        if (schema?.Scarce is not { } scarce)
        {
            return [];
        }

        ILookup<string?, ScarceValue> listed = scarce.Values.ToLookup(value => value.Column);
        List<ScarceInput> inputs = [];
        int start = 0;
        foreach (SchemaColumn column in schema.Columns)
        {
            if (column.HasCategories)
            {
                inputs.AddRange(ListLevels(column, start, [.. listed[column.Name].Select(value => value.Word)]));
            }
            else if (listed[column.Name].Any(value => value.Number is not null))
            {
                inputs.Add(new(start, Usual: null));
            }

            start += column.Width;
        }

        return [.. inputs];
    }

    private static IEnumerable<ScarceInput> ListLevels(SchemaColumn column, int start, HashSet<string?> scarce)
    {
        IEnumerable<(int Index, string Name)> levels = column.Categories.Index();
        int usual = levels.MaxBy(level => (!scarce.Contains(level.Name), level.Name == column.FillCategory)).Index;
        return levels.Where(level => level.Index != usual && scarce.Contains(level.Name))
            .Select(level => new ScarceInput(start + level.Index, start + usual));
    }
}
