namespace FedActors.Data.Tables.Columns;

/// <summary>A cell that a message names.</summary>
internal readonly record struct FoundCell(long Line, string Text)
{
    public override string ToString() => $"line {Line}: \"{Cells.Shorten(Text)}\"";
}
