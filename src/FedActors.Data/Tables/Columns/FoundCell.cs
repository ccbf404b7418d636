namespace FedActors.Data.Tables.Columns;

/// <summary>A cell to quote in a message.</summary>
internal readonly record struct FoundCell(long Line, string Text)
{
    public override string ToString() => $"line {Line}: \"{Cells.Shorten(Text)}\"";
}
