namespace FedActors.Data.Schemas;

/// <summary>What a column stands for if it is an element of a program's vector.</summary>
/// <param name="Length">The length of the vector.</param>
/// <param name="Name">The slot's name; null if it has none, or if the site may not disclose it.</param>
internal sealed record VectorSlot(
    string Vector, [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] int Index, int Length, string? Name = null)
{
    public const string Advice = "Build the vector in the same way at all sites, or pass the columns that it was made from.";

    /// <summary>Returns false if the two are known to mean different things.</summary>
    public bool Fits(VectorSlot? other) => other is null || (Length == other.Length && HasSameName(other.Name));

    public bool HasSameName(string? other) => Name is null || other is null || Wording.Key(Name) == Wording.Key(other);

    public string Describe() =>
        Name is null ? $"the length {Length}" : $"the length {Length} and \"{Quote.Shorten(Name)}\" in slot {Index}";

    /// <summary>Returns why a site's slot does not fit this one of a run, or null. It names nothing of the site.</summary>
    public string? FindMisfit(VectorSlot? own) =>
        Fits(own) ? null : $"the run's vector {Vector} has {Describe()}, but this site's does not. {Advice}";
}
