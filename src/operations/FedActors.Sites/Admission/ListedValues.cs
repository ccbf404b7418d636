namespace FedActors.Sites.Admission;

/// <summary>Lets a site name the values that a training run lists itself. A study reads only the values that it lists.</summary>
internal static class ListedValues
{
    public static NodeOptions Add(NodeOptions options, RunDescription? run)
    {
        if (run is null or { Schema: null, Data.Table: null } || options.Federation.Data.Csv.Table.FindPublic is not { } findOwn)
        {
            return options;
        }

        IEnumerable<SchemaColumn> written = run.Schema?.Columns.Append(run.Schema.Label.AsColumn()) ?? [];
        ILookup<string, IReadOnlyList<string>> listed = written.Select(column => (column.Name, Values: column.Categories))
            .Concat((run.Data.Table?.Entries ?? []).Select(entry => (entry.Name, Values: entry.Levels ?? [])))
            .ToLookup(each => Wording.Key(each.Name), each => each.Values);
        PublicColumn Find(string column)
        {
            PublicColumn own = findOwn(column);
            return own with { Values = [.. own.Values, .. listed[Wording.Key(column)].SelectMany(values => values)] };
        }

        return options with { Federation = options.Federation with { Data = options.Federation.Data.GuardLists(Find) } };
    }
}
