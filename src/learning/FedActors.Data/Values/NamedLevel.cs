namespace FedActors.Data.Values;

/// <summary>A value that is a category, even if it looks like a number.</summary>
internal sealed record NamedLevel(string Name)
{
    public override string ToString() => Name;
}
