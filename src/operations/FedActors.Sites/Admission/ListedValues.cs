namespace FedActors.Sites.Admission;

/// <summary>The values that a training run lists itself, which a site may name too. A study reads only those that it lists.</summary>
internal static class ListedValues
{
    public static NodeOptions Add(NodeOptions options, RunDescription? run)
    {
        if (run is null or { Schema: null, Data.Table: null } || options.Federation.Data.Csv.Table.FindPublic is not { } findOwn)
        {
            return options;
        }

        IEnumerable<SchemaColumn> written = run.Schema?.Columns.Append(run.Schema.Label.AsColumn()) ?? [];
        ILookup<string, string> listed = written.SelectMany(column => column.Categories, (column, value) => (column.Name, value))
            .Concat((run.Data.Table?.Entries ?? []).SelectMany(entry => entry.Levels ?? [], (entry, value) => (entry.Name, value)))
            .ToLookup(each => Wording.Key(each.Name), each => each.value);
        PublicColumn Find(string column)
        {
            PublicColumn own = findOwn(column);
            return own with { Values = [.. own.Values, .. listed[Wording.Key(column)]] };
        }

        return options with { Federation = options.Federation with { Data = options.Federation.Data.GuardLists(Find) } };
    }
}
