namespace FedActors.Data.Tables.Columns;

/// <summary>A cell's line number and text, recorded so that a message can quote the cell.</summary>
internal readonly record struct FoundCell(long Line, string Text)
{
    public override string ToString() => $"line {Line}: \"{Quote.Shorten(Text)}\"";
}
