namespace FedActors.Configuration.Tabular;

/// <summary>Counts the people behind the classes and features of a table's examples.</summary>
internal sealed class EncodedPeople(Schema schema, TableRows rows, People people)
{
    private readonly int _width = schema.FeatureCount;

    public People People => people;

    public static People FindGroups(TableRows rows) =>
        rows.Groups is { } groups ? People.Of(groups) : People.OnePerRow(rows.Examples.Count);

    /// <summary>Returns each column with its first feature.</summary>
    public IEnumerable<(SchemaColumn Column, int Start)> ListColumns()
    {
        int start = 0;
        foreach (SchemaColumn column in schema.Columns)
        {
            yield return (column, start);
            start += column.Width;
        }
    }

    public ref float At(int row, int feature) => ref rows.Features[(row * _width) + feature];

    public long[] CountClasses() =>
        schema.Label.IsClass ? people.CountByCell(schema.Label.Classes.Count, row => rows.Examples.Labels[row]) : [];

    public long[] CountLevels(SchemaColumn column, int start) =>
        people.CountByCell(column.Width, row => rows.Features.AsSpan((row * _width) + start, column.Width).IndexOf(1));
}
