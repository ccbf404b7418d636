namespace FedActors.Computations.Statistics;

/// <summary>Counts a site's people with each level or class of an agreed schema, if people have several rows.</summary>
internal static class LevelPeople
{
    /// <summary>Returns the counts by the fields' names. A column whose values the site cannot list is omitted.</summary>
    public static Dictionary<string, long[]> Count(SiteRows rows, ColumnLayout.Field[] fields)
    {
        (ColumnLayout.Field Field, ColumnProfile Column)[] found =
        [
            .. from field in fields
               let column = rows.Table.Profile.Find(field.Name)
               where column is { Present: > 0 } && PeopleProfile.CanCount(column)
               select (field, column),
        ];
        if (found is [])
        {
            return [];
        }

        var reader = new ValueReader(rows.Table, [.. found.Select(each => (each.Column, (IReadOnlyList<string>?)null))])
        {
            SkipsInvalid = true,
        };
        return found.Zip(reader.Run())
            .ToDictionary(each => each.First.Field.Name, each => Count(each.Second.AsCategory(), each.First.Field, rows.People));
    }

    private static long[] Count(ValueColumn column, ColumnLayout.Field field, People people)
    {
        var index = new CategoryIndex(field.Words!);
        int other = field.Other is { } name ? index.Of(name) : -1;
        int[] places = [.. column.Words!.Select(word => index.Of(word) is >= 0 and var known ? known : other)];
        double[] values = column.Values.ToArray();
        return people.CountByCell(field.Words!.Count, row => double.IsNaN(values[row]) ? -1 : places[(int)values[row]]);
    }
}
